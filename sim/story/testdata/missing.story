# The commands missing and create.

cluster names=numbered

do succeed after 5s

missing sa/default secret/prod/db
----

job pi
----
job.batch/pi created

run 10s
----
10s: now

get pods
----
No resources found in default namespace.

create sa/default secret/prod/db
----
serviceaccount/default created
secret/prod/db created

run
----
21s: now

expect status=Complete

# With other arguments, create is kubectl's.

create job other --image=perl
----
job.batch/other created
