package pod_test

import (
	"fmt"

	"github.com/jobsim/jobsim/pod"
)

// If your custom resource creates pods from a template, its admission webhook can call ValidateTemplate. The
// webhook can then reject a template whose pods the API server would refuse.
func ExampleValidateTemplate() {
	template := pod.Template{Spec: pod.Spec{
		RestartPolicy: "never",
		Containers:    []pod.Container{{Name: "main"}},
	}}
	template.SetDefaults()
	for _, err := range pod.ValidateTemplate(&template, nil, false) {
		fmt.Println(err)
	}
	// Output:
	// spec.containers[0].image: Required value
	// spec.restartPolicy: Unsupported value: "never": supported values: "Always", "OnFailure", "Never"
}

// Validate returns the errors with which the API server would refuse a pod.
func ExampleValidate() {
	p := &pod.Pod{
		Name: "report", Namespace: "default",
		Spec: pod.Spec{Containers: []pod.Container{{Name: "main", Image: "report:1"}, {Name: "main"}}},
	}
	p.SetDefaults()
	for _, err := range pod.Validate(p) {
		fmt.Println(err)
	}
	// Output:
	// spec.containers[1].image: Required value
	// spec.containers[1].name: Duplicate value: "main"
}
