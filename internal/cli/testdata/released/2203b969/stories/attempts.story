defaults v6
do fail x3, succeed after 1m
apply -f parallel.yaml
run 10m
get jobs
----
NAME   STATUS   COMPLETIONS   DURATION   AGE
keys   Failed   0/10          10m        10m
