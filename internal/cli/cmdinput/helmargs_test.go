package cmdinput

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHiddenPartsOfHelmArguments(t *testing.T) {
	for args, want := range map[string]string{
		"--is-upgrade --name-template=prod -n db":  "--is-upgrade --name-template=prod -n db",
		"--set=backup=true,replicas=3,tag=":        "--set=backup=true,replicas=3,tag=",
		"--set=a=secret,b.c=true,d=123456":         "--set=a=?,b.c=true,d=?",
		"--set a=secret --set-string b=x":          "--set a=? --set-string b=?",
		`--set=a=se\,cr=et,b={x,y=z},c[0]=1`:       `--set=a=?,b=?',c[0]='1`,
		"--set=a=sec,ret":                          "--set=a=?",
		"--set-literal=a=se,cr=et":                 "--set-literal=a=?",
		`--set-json={"a":"secret"}`:                "--set-json=?",
		"--password c2VjcmV0= --kube-token=secret": "--password ? --kube-token=?",
		"--values=prod.yaml -f https://u:p@host/v": "--values=prod.yaml -f ?",
		"--namespace=db secret":                    "--namespace=db ?",
	} {
		got := strings.Join(quoteHelmArgs(strings.Fields(args)), " ")
		assert.Equal(t, want, strings.ReplaceAll(got, hiddenValue, "?"), args)
	}
}
