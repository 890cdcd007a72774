package verdicts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file has a small operator on controller-runtime, for tests of verdicts. The ConfigMap "task" stands in for its custom resource.

const running, done, failed = "Running", "Done", "Failed"

func init() { ctrl.SetLogger(ctrl.Log.WithSink(nil)) } // discards the log

func meta(name string) ctrl.ObjectMeta { return ctrl.ObjectMeta{Namespace: "default", Name: name} }
func key(name string) client.ObjectKey { return client.ObjectKey{Namespace: "default", Name: name} }

// An operator needs only step.
type operator struct {
	step   func(*round) string             // returns the phase, until that is Done or Failed
	after  func(*round)                    // replaces step from then on
	job    func(*batchv1.Job)              // changes each new Job
	setup  func(testing.TB, client.Client) // runs at each start
	events predicate.Funcs                 // selects the events that start a round
	onPods bool                            // a change of a pod starts a round too
	direct bool                            // Jobs are never read from the cache
	only   string                          // the failures to try, or the name of one case
	work   workload.Workload
	with   func(*simenv.Scenario)
}

func (o operator) scenario() simenv.Scenario {
	s := simenv.Scenario{
		Config:   sim.Config{Workload: o.work},
		Search:   explore.Search{Disruptions: explore.Named(strings.Fields(o.only)...)},
		Operator: o.main,
		Create: func(t testing.TB, c *simenv.Case) {
			exitOn(t, c.Client.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: meta("task"), Data: map[string]string{"phase": "New"}}))
		},
		Result: func(ctx context.Context, c client.Client) (bool, error) {
			var task corev1.ConfigMap
			err := c.Get(ctx, key("task"), &task)
			if task.Data["phase"] == failed {
				return true, errors.New("the task failed")
			}
			return task.Data["phase"] == done, client.IgnoreNotFound(err)
		},
	}
	if strings.Contains(o.only, "@") {
		name, _, _ := strings.Cut(o.only, "@")
		s.Search = explore.Search{Disruptions: explore.Named(name), Case: o.only}
	}
	if o.work == nil {
		s.Config.Workload = workload.MustParseRun("succeed after 1m")
	}
	if o.with != nil {
		o.with(&s)
	}
	return s
}

func exitOn(t testing.TB, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

func newManager(t testing.TB, c *simenv.Case) ctrl.Manager {
	options := ctrl.Options{Scheme: c.Client.Scheme()}
	options.Metrics.BindAddress = "0"
	options.Controller.SkipNameValidation = new(true)
	// Each namespace has a ConfigMap with the root certificate, which is no task.
	options.Cache.ByObject = map[client.Object]cache.ByObject{
		&corev1.ConfigMap{}: {Field: fields.OneTermNotEqualSelector("metadata.name", "kube-root-ca.crt")},
	}
	mgr, err := ctrl.NewManager(c.Config, options)
	exitOn(t, err)
	return mgr
}

func (o operator) main(t testing.TB, c *simenv.Case) {
	if o.setup != nil {
		o.setup(t, c.Client)
	}
	mgr := newManager(t, c)
	toTask := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []ctrl.Request {
		return []ctrl.Request{{NamespacedName: key("task")}}
	})
	ctx, exit := context.WithCancelCause(t.Context())
	defer exit(nil)
	sync := func(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
		r := &round{operator: o, Case: c, ctx: ctx, cache: mgr.GetCache(), exit: exit}
		err := r.sync()
		return ctrl.Result{RequeueAfter: r.again}, err
	}
	b := ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Watches(&batchv1.Job{}, toTask).WithEventFilter(o.events)
	if o.onPods {
		b = b.Watches(&corev1.Pod{}, toTask)
	}
	exitOn(t, b.Complete(reconcile.Func(sync)))
	exitOn(t, mgr.Start(ctx))
	if t.Context().Err() == nil {
		exitOn(t, context.Cause(ctx))
	}
}

// A round is one reconciliation. Changes to its Data are saved at the end.
type round struct {
	operator
	*simenv.Case
	corev1.ConfigMap
	ctx   context.Context
	cache client.Reader
	exit  func(error) // stops the manager with that error
	again time.Duration
}

type retry struct{ error }

// try ends the round if err is not nil. The round is then repeated.
func try(err error) {
	if err != nil {
		panic(retry{err})
	}
}

func (r *round) sync() (err error) {
	defer func() {
		if p := recover(); p != nil {
			if _, ok := p.(retry); !ok {
				panic(p)
			}
			err = p.(retry)
		}
	}()
	if err := r.Client.Get(r.ctx, key("task"), &r.ConfigMap); err != nil {
		return client.IgnoreNotFound(err)
	}
	before := maps.Clone(r.Data)
	if r.Data["finishedAt"] == "" {
		if phase := r.step(r); phase == running {
			r.Data["phase"] = phase
		} else {
			r.Data["phase"], r.Data["finishedAt"] = phase, time.Now().Format(time.RFC3339)
		}
	} else if r.after != nil {
		r.after(r)
	}
	if maps.Equal(before, r.Data) {
		return nil
	}
	return r.Client.Update(r.ctx, &r.ConfigMap)
}

// get returns the Job, or nil if there is none.
func (r *round) get(name string) *batchv1.Job {
	j := new(batchv1.Job)
	if !r.direct && r.cache.Get(r.ctx, key(name), j) == nil {
		return j
	}
	err := r.Client.Get(r.ctx, key(name), j)
	if apierrors.IsNotFound(err) {
		return nil
	}
	try(err)
	return j
}

// newJob returns a Job whose argument is its name up to the first hyphen, so that "a-2" is a retry of "a".
func (r *round) newJob(name string) *batchv1.Job {
	j := &batchv1.Job{ObjectMeta: meta(name)}
	j.Spec.BackoffLimit = new(int32(1))
	container := corev1.Container{Name: "main", Image: "app:1", Args: strings.Split(name, "-")[:1]}
	j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{container}}
	if r.job != nil {
		r.job(j)
	}
	return j
}

// ensure creates the Job whenever it finds none, and returns its phase.
func (r *round) ensure(name string) string {
	j := r.get(name)
	if j == nil {
		try(r.Client.Create(r.ctx, r.newJob(name)))
	}
	return phaseOf(j)
}

// once creates the Job only once, and returns its phase. If the Job has vanished, the phase is ifLost.
func (r *round) once(name, ifLost string) string {
	if r.Data[name] == "" {
		r.Data[name] = r.ensure(name)
	} else if r.Data[name] == running {
		r.Data[name] = ifLost
		if j := r.get(name); j != nil {
			r.Data[name] = phaseOf(j)
		}
	}
	return r.Data[name]
}

// run is the sound way to run a Job.
func (r *round) run(name string) string { return r.once(name, failed) }

func sound(r *round) string { return r.run("a") }

func phaseOf(j *batchv1.Job) string {
	for _, c := range cmp.Or(j, new(batchv1.Job)).Status.Conditions {
		if phase := map[string]string{"Complete": done, "Failed": failed}[string(c.Type)]; phase != "" {
			return phase
		}
	}
	return running
}

// both returns the phase of two Jobs that must both succeed.
func both(a, b string) string {
	if a == done || b == failed {
		return b
	}
	return a
}

func (r *round) pods(from client.Reader, job string) []corev1.Pod {
	var list corev1.PodList
	try(from.List(r.ctx, &list, client.MatchingLabels{batchv1.JobNameLabel: job}))
	return list.Items
}

func (r *round) readLog(p corev1.Pod) {
	try(kubernetes.NewForConfigOrDie(r.Config).CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{}).Do(r.ctx).Error())
}

func (r *round) remove(o client.Object) {
	try(client.IgnoreNotFound(r.Client.Delete(r.ctx, o, client.PropagationPolicy("Background"))))
}

// finishedFor reports whether the result is d old. If not, it asks for a round at that time.
func (r *round) finishedFor(d time.Duration) bool {
	at, _ := time.Parse(time.RFC3339, r.Data["finishedAt"])
	r.again = max(0, d-time.Since(at))
	return r.again == 0
}

func ttl(d time.Duration) func(*batchv1.Job) {
	return func(j *batchv1.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(d.Seconds())) }
}
