# Learned from 12 pods. Comments give the observed values, each followed by its
# 95% confidence interval. Pods record times in whole seconds, so each run time
# can be off by up to a second.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:

# Job report, init container fetch: 3 pods
# 3 runs ended, 0 failed: 0.0% (0.0% to 56.1%)
# The sample is small: with 3 runs, the confidence interval is wide. Collect at least 30.
- job: report
  container: fetch
  run:
    observedRuns: 3
    do: succeed
    # The sample is small: 3 run times.
    after: 4s

# Job report, container main: 3 pods
# 3 runs ended, 2 failed: 66.7% (20.8% to 93.9%)
# The sample is small: with 3 runs, the confidence interval is wide. Collect at least 30.
- job: report
  container: main
  run:
    observedRuns: 3
    # 1 of 3 runs: 33.3% (6.1% to 79.2%)
    chance: 1/3
    then:
      do: succeed
      # The sample is small: 1 run time.
      after: 3m20s
    else:
      do: exit 2
      # The sample is small: 2 run times.
      after: 1m0s..1m5s

# Job report, sidecar proxy: 3 pods
# The kubelet stops a sidecar after the other containers, so its run times are not used.
- job: report
  container: proxy
  run: hang

# Job loop, container main: 1 pod
# 5 runs ended, 5 failed: 100.0% (56.6% to 100.0%)
# The sample is small: with 5 runs, the confidence interval is wide. Collect at least 30.
# 4 runs failed without details, because a pod shows only the last two runs of a container.
# With OnFailure, a Job that reaches its backoffLimit deletes its pod, so those failures are missing here.
- job: loop
  container: main
  run:
    observedRuns: 5
    do: fail
    # The sample is small: 1 run time.
    after: 2s

# Job typo, container main: 1 pod
# Never ran: 1 container (ImagePullBackOff).
# No pod shows how this container exits by itself, so it gets no rule.

# Job big, container main: 7 pods
# 2 runs ended, 2 failed: 100.0% (34.2% to 100.0%)
# The sample is small: with 2 runs, the confidence interval is wide. Collect at least 30.
# The attempt of 2 runs is not known: not every pod of the Job followed a failed one.
# Interrupted or unknown, and left out: 1 run (ContainerStatusUnknown).
# Interrupted or unknown, and left out: 1 run (DeadlineExceeded).
# Interrupted or unknown, and left out: 1 run (Deleted).
# Interrupted or unknown, and left out: 1 run (TerminationByKubelet).
# Still running, and left out: 1 run, the longest for 4m59s or more.
# That is longer than any run that ended (19s), so the learned run times are too short, or the container hangs.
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
      # The sample is small: 1 run time.
      after: 19s
