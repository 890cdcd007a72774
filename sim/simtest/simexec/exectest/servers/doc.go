// Package servers tests the recipes of docs/servers.md, each with a correct and a broken worker. The files
// recipe_*_test.go hold the code that the manual shows.
package servers
