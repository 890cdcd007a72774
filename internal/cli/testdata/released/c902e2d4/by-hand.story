do succeed after 2m
cronjob backup '10 * * * *'
do cronjob/backup succeed after 9m
create job by-hand --from=cronjob/backup
run 9m30s
expect job/by-hand duration=2m1s
