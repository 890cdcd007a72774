package forecast

// RankOf returns the name of the rank that decides where the text shows an object.
func RankOf(f *Forecast, kind, namespace, name string) string {
	names := map[rank]string{
		ongoing: "ongoing", failed: "failed", notable: "notable", unseen: "unseen",
		running: "running", scheduled: "scheduled", completed: "completed",
	}
	p, ok := f.places[objectKey{kind: kind, namespace: namespace, name: name}]
	if !ok {
		return "none"
	}
	return names[p.rank]
}
