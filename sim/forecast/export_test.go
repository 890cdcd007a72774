package forecast

// RankOf returns the name of the rank that decides where the text shows an object.
func RankOf(f *Forecast, kind, namespace, name string) string {
	names := map[rank]string{
		rankOngoingTrouble: "ongoing", rankFailed: "failed", rankNotable: "notable", rankPodsMissing: "unseen",
		rankRunning: "running", rankOnSchedule: "scheduled", rankCompleted: "completed",
	}
	p, ok := f.reportPositions[objectKey{kind: kind, namespace: namespace, name: name}]
	if !ok {
		return "none"
	}
	return names[p.rank]
}
