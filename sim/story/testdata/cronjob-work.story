# "do cronjob/NAME" covers the CronJob's Jobs, also one that is created by hand,
# and spares a CronJob with a longer name.

do succeed after 2m
cronjob backup '10 * * * *' limit=0
cronjob backup-verify '10 * * * *' limit=0
do cronjob/backup exit 3
create job by-hand --from=cronjob/backup
run 1m
expect job/by-hand status=Failed
run 30m
expect job/backup-29453770 status=Failed
expect job/backup-verify-29453770 status=Complete

do cronjob/*-verify exit 3
run 1h
expect job/backup-verify-29453830 status=Failed
