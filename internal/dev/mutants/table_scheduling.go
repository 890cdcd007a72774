package main

// schedulingMutants are wrong rules of where a pod runs, and what it gets.
var schedulingMutants = []mutant{
	{
		name: "a limit is not requested",
		file: "pod/defaults.go", in: "withLimitsRequested",
		old: "r.Requests = requests", new: "_ = requests",
		why: "a limit is the request of a Pod that has none (SetDefaults_Pod)",
	},
	{
		name: "parts of thousandths stay",
		file: "pod/resources.go", in: "ResourceList.roundUp",
		old: "rounded[name] = r", new: "rounded[name] = q",
		why: "they are rounded up (SetDefaults_ResourceList)",
	},
	{
		name: "a gated pod does not say so",
		file: "pod/defaults.go", in: "Pod.PrepareForCreate",
		old: "Reason: \"SchedulingGated\"", new: "Reason: \"Unschedulable\"",
		why: "PodScheduled is False with the reason SchedulingGated (applySchedulingGatedCondition)",
	},
	{
		name: "matchLabelKeys are left alone",
		file: "pod/defaults.go", in: "addLabelKeys",
		old: "if value, ok := labels[key]; ok {", new: "if value, ok := labels[key]; ok && key == \"\" {",
		why: "the selector gets them when the pod is created (mutatePodAffinity)",
	},
	{
		name: "new gates may come",
		file: "pod/validate_update.go", in: "validateOnlyDeletedGates",
		old: "!slices.Contains(old, gate) &&", new: "len(old) == 0 &&",
		why: "only deletion is allowed (validateOnlyDeletedSchedulingGates)",
	},
	{
		name: "the affinity to pods may come while a Job is suspended",
		file: "job/validate_template.go", in: "withNodesOf",
		old: "changed.NodeAffinity = other.NodeAffinity", new: "changed = *other",
		why: "of an affinity only that to nodes may change (validatePodTemplateUpdate)",
	},
	{
		name: "resources of a suspended Job cannot change",
		file: "job/validate_template.go", in: "withResourcesOf",
		old: "containers[i].Name == others[i].Name", new: "containers[i].Name == \"\"",
		why: "they may (MutablePodResourcesForSuspendedJobs, KEP-5440)",
	},
	{
		name: "tolerations of a suspended Job cannot change",
		file: "job/validate_template.go", in: "withMutableOf",
		old: "s.NodeSelector, s.Tolerations, s.SchedulingGates = other.NodeSelector, other.Tolerations, other.SchedulingGates", new: "s.NodeSelector, s.SchedulingGates = other.NodeSelector, other.SchedulingGates",
		why: "they may (MutableSchedulingDirectivesForSuspendedJobs)",
	},
	{
		name: "a request may exceed its limit",
		file: "pod/validate_resources.go", in: "validateRequest",
		old: "q.Cmp(limit) > 0", new: "q.Cmp(limit) > 9",
		why: "must be less than or equal to the limit (validateResourceRequirements)",
	},
	{
		name: "an extended resource need not be limited",
		file: "pod/validate_resources.go", in: "validateRequest",
		old: "case !isLimited && !mayDiffer:", new: "case !isLimited && !mayDiffer && name == \"\":",
		why: "Limit must be set for non overcommitable resources (validateResourceRequirements)",
	},
	{
		name: "huge pages may be cut",
		file: "pod/resources.go", in: "isWholePages",
		old: "return q.isMultipleOf(size)", new: "return q.isMultipleOf(size) || size != \"\"",
		why: "a multiple of their size (IsHugePageResourceValueDivisible)",
	},
	{
		name: "a toleration of a time may have any effect",
		file: "pod/validate_scheduling.go", in: "validateToleration",
		old: "t.TolerationSeconds != nil && t.Effect != NoExecute", new: "t.TolerationSeconds != nil && t.Effect == \"\"",
		why: "only NoExecute (ValidateTolerations)",
	},
	{
		name: "a weight may be 0",
		file: "pod/validate_scheduling.go", in: "validateWeight",
		old: "weight < 1", new: "weight < 0",
		why: "must be in the range 1-100 (ValidatePreferredSchedulingTerms)",
	},
	{
		name: "a variable may have a value and a source",
		file: "pod/validate_env.go", in: "validateEnvSource",
		old: "case v.Value != \"\":", new: "case v.Value == \"\" && p == \"\":",
		why: "may not be specified when value is not empty (validateEnvVarValueFrom)",
	},
	{
		name: "1Gi is less than 1G",
		file: "pod/quantity.go", in: "parseAmount",
		old: "digits.Lsh(digits, uint(exponent))", new: "digits.Lsh(digits, uint(exponent)-1)",
		why: "2^30 (resource.ParseQuantity)",
	},
	{
		name: "half of the requests are Guaranteed",
		file: "pod/qos.go", in: "ResourceRequirements.qosClass",
		old: "if cpu != memory {", new: "if cpu == memory && cpu == QOSBurstable {",
		why: "cpu and memory, of every container (ComputePodQOS)",
	},
	{
		name: "a sidecar requests nothing once the pod runs",
		file: "pod/requests.go", in: "Spec.Requests",
		old: "total.add(c.Resources.Requests)", new: "_ = total",
		why: "it runs beside the containers (PodRequests, KEP-753)",
	},
	{
		name: "the requests of init containers do not count",
		file: "pod/requests.go", in: "Spec.Requests",
		old: "total.raise(most)", new: "_ = most",
		why: "the greater one of them and of the containers counts (PodRequests)",
	},

	// Pods that wait for a node.
	{
		name: "a pod that waits never says what has become of the nodes",
		file: "internal/k8s/unschedulable/unschedulable.go", in: "Pods.Outdate",
		old: "len(w.waiting) > 0", new: "false",
		why: "when a pod leaves, all are tried that were refused for want of room (isSchedulableAfterAssignedPodDelete)",
	},
	{
		name: "of two pods that wait the older one comes first, whatever their priority",
		file: "internal/k8s/unschedulable/unschedulable.go", in: "Pods.Add",
		old: "w.waiting[i-1].Priority < r.Priority", new: "w.waiting[i-1].Priority < -1<<31",
		why: "the more important one (PrioritySort)",
	},

	// Evictions after the loss of nodes.
	{
		name: "the pods of a cluster of which all nodes are lost are evicted",
		file: "internal/k8s/outage/outage.go", in: "stateOf",
		old: "silent > 0 && silent == all", new: "false",
		why: "it may be the control plane that is cut off (nodelifecycle: handleDisruption)",
	},
	{
		name: "most nodes may be lost at once without a pause of the evictions",
		file: "internal/k8s/outage/outage.go", in: "stateOf",
		old: "silent >= unhealthyNodes && silent*100 >= unhealthyPercent*all", new: "false",
		why: "from 55 % on a small cluster evicts no more (--unhealthy-zone-threshold)",
	},
	{
		name: "nodes that are lost at once are tainted at once",
		file: "internal/k8s/outage/outage.go", in: "zone.takeTurn",
		old: "z.next > now", new: "z.next == Never",
		why: "one in ten seconds (--node-eviction-rate)",
	},
	{
		name: "a node that has waited for its taint has it as soon as the others are back",
		file: "internal/k8s/outage/outage.go", in: "zone.limit",
		old: "z.next = now + to", new: "z.next = now",
		why: "the new limiter begins without a token (SwapLimiter)",
	},
}
