# With the current defaults, a container without a rule follows its command.

defaults v2

kubectl create job slow --image=busybox -- sleep 30
----
job.batch/slow created

run
----
31s: now

result
----
Job slow completed after 31s: 1 pod succeeded.

defaults v2
----
defaults must come before every command that uses the cluster
