package clienttest

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// This file is an ordinary operator that knows nothing about jobsim.

var reportVersion = schema.GroupVersion{Group: "example.com", Version: "v1"}

// Report runs a Job at a fixed interval.
type Report struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		Every metav1.Duration `json:"every"`
	} `json:"spec"`
	Status ReportStatus `json:"status"`
}

type ReportStatus struct {
	Completed  int32 `json:"completed"`
	FailedPods int32 `json:"failedPods"`
}

type ReportList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Report `json:"items"`
}

func (r *Report) DeepCopyObject() runtime.Object {
	c := *r
	r.DeepCopyInto(&c.ObjectMeta)
	return &c
}

func (l *ReportList) DeepCopyObject() runtime.Object {
	c := *l
	c.Items = slices.Clone(l.Items)
	for i := range c.Items {
		l.Items[i].DeepCopyInto(&c.Items[i].ObjectMeta)
	}
	return &c
}

func addToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(reportVersion, &Report{}, &ReportList{})
	metav1.AddToGroupVersion(s, reportVersion)
	return clientgoscheme.AddToScheme(s)
}

const reportFinalizer = "example.com/report"

type reconciler struct {
	client.Client
	recorder events.EventRecorder
	template batchv1.JobSpec
}

func (r *reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var report Report
	if err := r.Get(ctx, req.NamespacedName, &report); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if report.DeletionTimestamp != nil {
		controllerutil.RemoveFinalizer(&report, reportFinalizer)
		return ctrl.Result{}, r.Update(ctx, &report)
	}
	if controllerutil.AddFinalizer(&report, reportFinalizer) {
		return ctrl.Result{}, r.Update(ctx, &report)
	}

	var jobs batchv1.JobList
	if err := r.List(ctx, &jobs, client.InNamespace(req.Namespace), client.MatchingLabels{"report": req.Name}); err != nil {
		return ctrl.Result{}, err
	}
	report.Status = ReportStatus{}
	for _, job := range jobs.Items {
		report.Status.Completed += job.Status.Succeeded
		report.Status.FailedPods += job.Status.Failed
	}
	// This update usually changes nothing. If it made a revision, the operator would never be idle.
	if err := r.Status().Update(ctx, &report); err != nil {
		return ctrl.Result{}, err
	}

	n := len(jobs.Items)
	if wait := time.Until(report.CreationTimestamp.Add(time.Duration(n) * report.Spec.Every.Duration)); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	job := &batchv1.Job{Spec: *r.template.DeepCopy()}
	job.Namespace, job.Name, job.Labels = req.Namespace, fmt.Sprintf("%s-%02d", req.Name, n), map[string]string{"report": req.Name}
	if err := ctrl.SetControllerReference(&report, job, r.Scheme()); err != nil {
		return ctrl.Result{}, err
	}
	if err := r.Create(ctx, job); err != nil {
		return ctrl.Result{}, client.IgnoreAlreadyExists(err)
	}
	r.recorder.Eventf(&report, job, "Normal", "Started", "Create", "Created Job %s", job.Name)
	return ctrl.Result{}, nil
}
