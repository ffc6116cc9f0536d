// Package baseline measures what placed is compared with, without any code of placed: a bare websocket echo, fsync,
// plain conditional inserts, and a loop of raw sends. It is the only part of bench that uses gorilla,
// gocql and raw sockets directly. Begin with Echo, Fanout or Cassandra, which are independent.
package baseline
