package kube

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The wanted values come from Python's uuid.uuid5(uuid.NAMESPACE_URL, seed).
func TestNewUIDIsAVersion5UUID(t *testing.T) {
	for seed, want := range map[string]string{
		"":                                 "1b4db7eb-4057-5ddf-91e0-36dec72071f5",
		"*v1.ConfigMap default/settings 1": "05b867f5-d7ac-5ea1-94ad-f12dbb428919",
		"nodes/node-1":                     "cd3a8532-6c25-55e3-92ae-a1a510e08ddd",
	} {
		assert.EqualValues(t, want, newUID(seed), "seed %q", seed)
	}
}
