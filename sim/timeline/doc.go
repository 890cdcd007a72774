// Package timeline draws Jobs, CronJobs and pods on a time axis, like a Gantt
// chart. Each pod, or each index of an Indexed Job, gets a lane that shows when
// its containers ran and what it waited for. Every element has a one-sentence
// explanation.
//
//	r := timeline.Record(c) // before the run
//	if err := c.Run(); err != nil {
//		return err
//	}
//	return r.Picture().WriteText(os.Stdout, timeline.TextOptions{})
//
// A [Picture] is the timeline as plain data, built from the successive versions
// of each object. [Record] collects them from a simulated cluster, along with
// the reasons for the controllers' decisions. [Read] takes them from the saved
// output of jobsim run, or of kubectl on a real cluster. The picture omits
// anything that its source does not record.
//
// A Picture can be written as text for a terminal, as SVG, or as a
// self-contained HTML page. The output is deterministic. Names and messages may
// contain any characters: unprintable characters are escaped, and no text is
// interpreted as markup.
package timeline
