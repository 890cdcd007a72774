kubectl apply -f ../response.yaml
do preempted after 1m, succeed after 10m
run
kubectl get jobs
----
NAME   STATUS   COMPLETIONS   DURATION   AGE
j      Failed   0/1           61s        61s
