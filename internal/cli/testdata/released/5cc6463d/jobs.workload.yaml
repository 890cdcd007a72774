apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: train
  run: {do: succeed, after: 6h, checkpoint: 1h}
- job: outage
  run: {sequence: [{do: fail, after: 5s, until: 1m}, succeed after 40s]}
- job: nostart
  run: {tries: [{tries: 1-2, run: 'cannotStart CreateContainerError "no space"'}, {tries: 3-, run: succeed after 5s}]}
- job: rejected
  run: podRejected OutOfcpu "no cpu", succeed after 5s
