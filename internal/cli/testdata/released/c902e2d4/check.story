do succeed after 2m
do cronjob/backup succeed after 9m
job backup-check
run
expect job/backup-check duration=9m1s
