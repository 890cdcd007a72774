# Learned from 4 pods. Comments give the observed values, each followed by its
# 95% confidence interval. Pods record times in whole seconds, so each run time
# can be off by up to a second.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:

# Job flaky, container main: 4 pods
# 4 runs ended, 3 failed: 75.0% (30.1% to 95.4%)
# Too little to learn from: with 4 runs the interval is wide. 30 are wanted.
- job: flaky
  container: main
  run:
    observedRuns: 4
    # 1 of 4 runs: 25.0% (4.6% to 69.9%)
    chance: 1/4
    then:
      do: succeed
      # Too little to learn from: 1 run time.
      after: 2s
    else:
      do: fail
      # Too little to learn from: 3 run times.
      after: 2s
