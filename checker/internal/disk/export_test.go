package disk

// MakeFast makes searches use two partitions and not wait for the disk.
func MakeFast() { minParts, syncFile = 2, func(string) error { return nil } }
