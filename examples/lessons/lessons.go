// Package lessons embeds the stories that teach how Jobs and CronJobs behave.
package lessons

import "embed"

// Files contains the lessons, named like 01-one-shot.story. The first line of each is its title.
//
//go:embed *.story
var Files embed.FS
