package ws

import "bufio"

// sharedReader is the one buffered reader of a session. gorilla reads messages from it. The session waits in it for the
// next frame, which needs less stack than waiting in gorilla. A reader of gorilla's own would hide buffered frames.
//
// gorilla adopts a reader only if its buffer has over 256 bytes, but later needs only room for a control frame.
// So the buffer shrinks after the upgrade, which saves 160 bytes for each session.
type sharedReader struct{ *bufio.Reader }

// adoptedBytesMin is the smallest buffer with which websocket.Upgrader.Upgrade adopts a reader.
const adoptedBytesMin = 257

func newSharedReader(c *conn) sharedReader {
	return sharedReader{bufio.NewReaderSize((*readHalf)(c), adoptedBytesMin)}
}

// shrink replaces the buffer, which must still be empty. gorilla keeps its pointer to the reader, and bufio cannot
// resize a buffer, so shrink assigns a new reader through that pointer.
func (r sharedReader) shrink(c *conn) {
	*r.Reader = *bufio.NewReaderSize((*readHalf)(c), controlBytesMax)
}
