defaults v10
apply -f late-secret.yaml
run
----
stopped at 30m0s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/export: 1 active, 0 succeeded, 0 failed
  pod default/export-hxtx7: Pending, container logs waits: CrashLoopBackOff back-off 5m0s restarting failed container=logs pod=export-hxtx7_default(4647c38b-19d6-4f4c-98c5-5866f7d53d6a)
