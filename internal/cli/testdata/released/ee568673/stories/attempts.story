defaults v7
do fail x3, succeed after 1m
apply -f ../../2203b969/stories/parallel.yaml
run 10m
get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
keys   Complete   10/10         2m2s       10m
