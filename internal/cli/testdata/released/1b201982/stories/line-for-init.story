do succeed after 5m
kubectl apply -f ../failure-rate.yaml
run
----
10m1s: now

kubectl get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
j      Complete   1/1           10m        10m
