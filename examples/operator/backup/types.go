package backup

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Backup is the operator's own kind: one backup of a database.
type Backup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              Spec   `json:"spec"`
	Status            Status `json:"status"`
}

// Spec describes the backup to make.
type Spec struct {
	Image string `json:"image"`
	// MemoryMiB is the memory limit of the first Job. Each later Job gets twice the previous limit.
	MemoryMiB int64 `json:"memoryMiB"`
	// Jobs is how many Jobs may be tried.
	Jobs int `json:"jobs"`
}

// Status is the progress of a Backup.
type Status struct {
	Job   int   `json:"job"` // the number of the current Job, starting at 1
	Phase Phase `json:"phase"`
	// Message says why a Backup has failed.
	Message string `json:"message,omitempty"`
}

// Phase is the state of a Backup: Running, Done or Failed.
type Phase string

const (
	Running Phase = "Running"
	Done    Phase = "Done"
	Failed  Phase = "Failed"
)

// AddToScheme registers Backup and BackupList in s.
func AddToScheme(s *runtime.Scheme) error {
	v1 := schema.GroupVersion{Group: "example.com", Version: "v1"}
	s.AddKnownTypes(v1, &Backup{}, &BackupList{})
	metav1.AddToGroupVersion(s, v1)
	return nil
}

// DeepCopyObject implements runtime.Object. A larger operator would generate this method.
func (b *Backup) DeepCopyObject() runtime.Object {
	c := *b
	b.ObjectMeta.DeepCopyInto(&c.ObjectMeta)
	return &c
}

// BackupList is a list of Backups.
type BackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Backup `json:"items"`
}

// DeepCopyObject implements runtime.Object. A larger operator would generate this method.
func (l *BackupList) DeepCopyObject() runtime.Object {
	c := *l
	c.Items = make([]Backup, len(l.Items))
	for i := range l.Items {
		c.Items[i] = *l.Items[i].DeepCopyObject().(*Backup)
	}
	return &c
}
