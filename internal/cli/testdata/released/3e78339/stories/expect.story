# "expect" fails unless something is so. It prints nothing then, and what is different otherwise.

do fail x2 after 1s, succeed after 1s

job pi
----
job.batch/pi created

run
----
33s: now

expect job/pi status=Complete duration<40s duration>=33s pods=3 succeeded=1 failed<=2

expect status=Failed pods<3
----
job/pi: expected status=Failed, but status is Complete
job/pi: expected pods<3, but pods is 3

expect pod/3 status=Completed restarts=0

# A word that is nearly another one may be a slip.

expect job/pi status=Failled reason=BackofLimitExceeded
----
job/pi: expected status=Failled, but status is Complete; did you mean status=Failed?
job/pi: expected reason=BackofLimitExceeded, but reason is CompletionsReached; did you mean reason=BackoffLimitExceeded?

expect pod/1 status=Errror reason=evicted
----
pod/pi-cwk8l: expected status=Errror, but status is Error; did you mean status=Error?
pod/pi-cwk8l: expected reason=evicted, but reason is none; did you mean reason=Evicted?

# Pods that are gone are counted too, and so are their restarts.

do fail

job loops onfailure limit=3
----
job.batch/loops created

until done
----
1m5s: now

get pods -l job-name=loops
----
No resources found in default namespace.

expect job/loops reason=BackoffLimitExceeded pods=1 restarts=3
