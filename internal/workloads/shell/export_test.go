package shell

// ForgetCommands empties all Memos.
func ForgetCommands() {
	memory.mu.Lock()
	defer memory.mu.Unlock()
	memory.entries.Clear()
	memory.bytes = 0
}
