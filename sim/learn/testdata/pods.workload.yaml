# Learned from 12 pods. Comments give the observed values, each followed by its
# 95% confidence interval. Pods record times in whole seconds, so each run time
# can be off by up to a second.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:

# Job report, init container fetch: 3 pods
# 3 runs ended, 0 failed: 0.0% (0.0% to 56.1%)
# Too little to learn from: with 3 runs the interval is wide. 30 are wanted.
- job: report
  container: fetch
  run:
    observedRuns: 3
    do: succeed
    # Too little to learn from: 3 run times.
    after: 4s

# Job report, container main: 3 pods
# 3 runs ended, 2 failed: 66.7% (20.8% to 93.9%)
# Too little to learn from: with 3 runs the interval is wide. 30 are wanted.
- job: report
  container: main
  run:
    observedRuns: 3
    # 1 of 3 runs: 33.3% (6.1% to 79.2%)
    chance: 1/3
    then:
      do: succeed
      # Too little to learn from: 1 run time.
      after: 3m20s
    else:
      do: exit 2
      # Too little to learn from: 2 run times.
      after: 1m0s..1m5s

# Job report, sidecar proxy: 3 pods
# A sidecar is ended by the kubelet, after the containers: its runs say nothing.
- job: report
  container: proxy
  run: hang

# Job loop, container main: 1 pod
# 5 runs ended, 5 failed: 100.0% (56.6% to 100.0%)
# Too little to learn from: with 5 runs the interval is wide. 30 are wanted.
# Of 4 runs only the failure is known: a pod shows the last two runs of a container.
# OnFailure: a Job that fails at its limit deletes its pod: such failures are not among these.
- job: loop
  container: main
  run:
    observedRuns: 5
    do: fail
    # Too little to learn from: 1 run time.
    after: 2s

# Job typo, container main: 1 pod
# Never ran: 1 container (ImagePullBackOff).
# No run has ended of itself: there is nothing to learn from, and no rule.

# Job big, container main: 7 pods
# 2 runs ended, 2 failed: 100.0% (34.2% to 100.0%)
# Too little to learn from: with 2 runs the interval is wide. 30 are wanted.
# The attempt of 2 runs is not known: pods of the Job ran side by side.
# Left out, as they were ended from outside: 1 run (ContainerStatusUnknown).
# Left out, as they were ended from outside: 1 run (DeadlineExceeded).
# Left out, as they were ended from outside: 1 run (Deleted).
# Left out, as they were ended from outside: 1 run (TerminationByKubelet).
# Left out, as still going: 1 run, the longest for 4m59s or more.
# That is longer than any run that ended (19s): run times are longer than learned here, or it hangs.
- job: big
  container: main
  run:
    observedRuns: 2
    # 1 of 2 failures: 50.0% (9.5% to 90.5%)
    chance: 1/2
    then:
      do: exit 128
      reason: "StartError"
    else:
      do: oomKilled
      # Too little to learn from: 1 run time.
      after: 19s
