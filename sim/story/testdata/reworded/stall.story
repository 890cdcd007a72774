defaults v8
cluster release=1.2
do fail
job pi
----
job.batch/pi created

run 1m
----
stopped at 0s: time does not advance: there were 10010 pods of job default/pi at one instant, because each pod fails at once and is replaced without delay; let the pods take time, as in "fail after 1s" (seed 0); still going on:
  job default/pi: 1 active, 0 succeeded, 10009 failed
  pod default/pi-kzrht: Pending
