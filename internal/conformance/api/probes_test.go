package api

// probeFields generates the fields of a probe. Most generated probes have exactly one handler.
var probeFields = []drawn{
	{"exec", 20, nested([]drawn{{"command", 90, either(of([]any{"ls", "-l"}), of([]any{}, nil))}})},
	{"httpGet", 70, nested([]drawn{
		{"path", 50, of("/healthz", "", "x y")},
		{"port", 100, port},
		{"host", 20, of("", "example.com", "<")},
		{"scheme", 40, either(of("HTTP", "HTTPS"), of("", "http", "<"))},
		{"httpHeaders", 20, list(2, 3, nested([]drawn{{"name", 100, either(of("X-Probe"), of("", "a b", "<"))}, {"value", 90, of("1", "")}}))},
	})},
	{"tcpSocket", 15, nested([]drawn{{"port", 100, port}, {"host", 20, of("", "example.com")}})},
	{"grpc", 15, nested([]drawn{{"port", 100, either(of(1, 65535), of(0, -1, 65536))}, {"service", 50, of("", "health")}})},
	{"initialDelaySeconds", 20, either(of(0, 5), of(-1))},
	{"timeoutSeconds", 20, either(of(0, 5), of(-1))},
	{"periodSeconds", 20, either(of(0, 5), of(-1))},
	{"successThreshold", 20, either(of(0, 1), of(-1, 2))},
	{"failureThreshold", 20, either(of(0, 5), of(-1))},
	{"terminationGracePeriodSeconds", 15, of(1, 0, -1)},
}

var port = either(of(1, 8080, "web", "a-1"), of(0, -1, 65536, "", "80", "A", "a--b", "-a", "a-", "a-port-name-too-long", "<"))
