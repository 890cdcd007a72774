defaults v10
apply -f gives-up.yaml
run
----
stopped at 30s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/sync: 1 active, 0 succeeded, 0 failed
  pod default/sync-8dj8v: Pending, container proxy waits: CreateContainerConfigError secret "db" not found
