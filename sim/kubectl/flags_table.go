package kubectl

// These flags are shared by several commands.
var (
	namespaceFlag     = flag{name: "namespace", short: "n", kind: stringFlag}
	selectorFlag      = flag{name: "selector", short: "l", kind: stringFlag}
	allNamespacesFlag = flag{name: "all-namespaces", short: "A"}
	showAllFlag       = flag{name: "show-all", short: "a"}
	fieldSelectorFlag = flag{name: "field-selector", kind: stringFlag}
	ignoreFlag        = flag{name: "ignore-not-found"}
	dryRunFlag        = flag{name: "dry-run", kind: stringFlag, alone: dryRunAlone}
	noHeadersFlag     = flag{name: "no-headers"}
	outputFlag        = flag{name: "output", short: "o", kind: stringFlag}
	filenameFlag      = flag{name: "filename", short: "f", kind: listFlag}
	recursiveFlag     = flag{name: "recursive", short: "R"}
	timeoutFlag       = flag{name: "timeout", kind: durationFlag}
	imageFlag         = flag{name: "image", kind: stringFlag}
	fromFlag          = flag{name: "from", kind: stringFlag}
	scheduleFlag      = flag{name: "schedule", kind: stringFlag}
	restartFlag       = flag{name: "restart", kind: stringFlag}
)

// dryRunAlone is the value that --dry-run gets if it is given without a value, as in kubectl.
const dryRunAlone = "unchanged"

// shorthands maps unsimulated flags to their one-letter forms. A flag has the same letter in every
// command.
var shorthands = map[string]string{
	"interactive": "i", "kustomize": "k", "output": "o", "server": "s", "v": "v",
}

// insteadOf maps some unsimulated flags to a hint for the error message, such as an alternative.
var insteadOf = map[string]string{
	"kustomize": "kubectl kustomize prints the manifest, which -f reads",
	"v":         "there are no requests to log",
}

// unsimulatedGlobalFlags lists kubectl's global flags that are not simulated, which is all of them except
// --namespace (upstream: genericclioptions.ConfigFlags.AddFlags, and NewKubectlCommand).
const unsimulatedGlobalFlags = `as as-group as-uid as-user-extra cache-dir certificate-authority client-certificate client-key
	cluster context disable-compression insecure-skip-tls-verify kubeconfig kuberc log-flush-frequency
	match-server-version password profile profile-output request-timeout server tls-server-name token
	user username v vmodule warnings-as-errors`

// verb defines a kubectl command: its implementation and its simulated flags. elsewhere lists the
// command's other flags in the real kubectl, so that they are reported as not simulated rather than
// as unknown.
type verb struct {
	run       func(*session) error
	flags     []flag
	elsewhere string
}

// verbs maps the name of each simulated command to its definition.
var verbs = map[string]verb{
	"apply": {(*session).apply, []flag{
		outputFlag, filenameFlag, recursiveFlag, dryRunFlag, {name: "wait"},
	}, `all allow-missing-template-keys applyset cascade field-manager force force-conflicts grace-period
		kustomize openapi-patch overwrite prune prune-allowlist selector server-side show-managed-fields
		subresource template timeout validate`},
	"patch": {(*session).patch, []flag{
		outputFlag, filenameFlag, recursiveFlag, dryRunFlag,
		{name: "patch", short: "p", kind: stringFlag}, {name: "type", kind: stringFlag},
	}, `allow-missing-template-keys field-manager kustomize local patch-file show-managed-fields subresource
		template`},
	"get": {(*session).get, []flag{
		selectorFlag, fieldSelectorFlag, allNamespacesFlag, ignoreFlag, noHeadersFlag, outputFlag, filenameFlag,
		recursiveFlag,
		{name: "show-labels"}, {name: "watch", short: "w"}, {name: "watch-only"}, {name: "show-managed-fields"},
		{name: "show-kind"}, {name: "label-columns", short: "L", kind: listFlag},
		{name: "sort-by", kind: stringFlag}, {name: "template", kind: stringFlag},
		{name: "chunk-size", kind: intFlag},
	}, `raw subresource output-watch-events server-print kustomize allow-missing-template-keys`},
	"describe": {(*session).describe, []flag{
		selectorFlag, allNamespacesFlag, filenameFlag, recursiveFlag,
		{name: "show-events"},
	}, `chunk-size kustomize`},
	"events": {(*session).events, []flag{
		allNamespacesFlag, noHeadersFlag,
		{name: "watch", short: "w"},
		{name: "for", kind: stringFlag}, {name: "types", kind: listFlag},
	}, `output chunk-size template show-managed-fields allow-missing-template-keys`},
	"logs": {(*session).logs, []flag{
		selectorFlag,
		{name: "previous", short: "p"}, {name: "follow", short: "f"}, {name: "all-containers"}, {name: "prefix"},
		{name: "timestamps"},
		{name: "container", short: "c", kind: stringFlag}, {name: "tail", kind: intFlag},
		{name: "since", kind: durationFlag}, {name: "since-time", kind: stringFlag},
		{name: "all-pods"}, {name: "ignore-errors"}, {name: "max-log-requests", kind: intFlag},
		{name: "pod-running-timeout", kind: durationFlag},
	}, `limit-bytes insecure-skip-tls-verify-backend`},
	"create": {(*session).create, []flag{
		outputFlag, filenameFlag, recursiveFlag, dryRunFlag, imageFlag, fromFlag, scheduleFlag, restartFlag,
	}, `allow-missing-template-keys edit field-manager kustomize raw save-config selector
		show-managed-fields template validate windows-line-endings`},
	"delete": {(*session).delete, []flag{
		selectorFlag, fieldSelectorFlag, allNamespacesFlag, ignoreFlag, outputFlag, filenameFlag, recursiveFlag,
		dryRunFlag, timeoutFlag,
		{name: "all"}, {name: "now"}, {name: "force"}, {name: "wait"},
		{name: "cascade", kind: stringFlag, alone: "background"}, {name: "grace-period", kind: intFlag},
	}, `interactive raw kustomize`},
	"replace": {(*session).replace, []flag{
		outputFlag, filenameFlag, recursiveFlag, dryRunFlag,
		{name: "force"},
		{name: "grace-period", kind: intFlag},
	}, `allow-missing-template-keys cascade field-manager kustomize raw save-config show-managed-fields
		subresource template timeout validate wait`},
	"label":    {(*session).label, markFlags, markFlagsElsewhere},
	"annotate": {(*session).annotate, markFlags, markFlagsElsewhere},
	"run": {(*session).run, []flag{
		outputFlag, dryRunFlag,
		{name: "command"}, {name: "stdin", short: "i"}, {name: "tty", short: "t"}, {name: "quiet", short: "q"},
		imageFlag, restartFlag,
		{name: "labels", short: "l", kind: stringFlag}, {name: "env", kind: stringFlag},
	}, `annotations attach expose field-manager image-pull-policy leave-stdin-open override-type overrides
		pod-running-timeout port privileged rm save-config show-managed-fields template`},
	"scale": {(*session).scale, []flag{
		selectorFlag, filenameFlag, recursiveFlag,
		{name: "all"},
		{name: "replicas", kind: int32Flag},
	}, `allow-missing-template-keys current-replicas dry-run kustomize output resource-version
		show-managed-fields template timeout`},
	"version": {(*session).version, []flag{{name: "client"}}, `output`},
	"wait": {(*session).wait, []flag{
		selectorFlag, fieldSelectorFlag, allNamespacesFlag, filenameFlag, recursiveFlag,
		{name: "for", kind: stringFlag}, timeoutFlag, {name: "all"},
	}, `allow-missing-template-keys local output template show-managed-fields`},
}

// markFlags and markFlagsElsewhere are the simulated and unsimulated flags of "kubectl label" and
// "kubectl annotate".
var markFlags, markFlagsElsewhere = []flag{
	selectorFlag, fieldSelectorFlag, allNamespacesFlag, outputFlag, filenameFlag, recursiveFlag, dryRunFlag,
	{name: "overwrite"}, {name: "all"},
}, `allow-missing-template-keys field-manager kustomize list local resource-version show-managed-fields
	template`
