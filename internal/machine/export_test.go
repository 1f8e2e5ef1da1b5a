package machine

import "unsafe"

const TriesPerStop = triesPerStop

// BytesOf returns a state as the engines see it.
func (m *Machine) BytesOf(state unsafe.Pointer) []byte { return m.bytesOf(state) }

var FolderOf = folderOf
