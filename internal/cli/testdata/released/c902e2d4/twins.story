do job/seed succeed after 2m
do cronjob/seed succeed after 9m
cronjob seed '10 * * * *'
job seed
run 30m
expect job/seed duration=2m1s
expect job/seed-29453770 duration=9m1s
