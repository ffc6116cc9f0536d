// Package partition has the commit logic that shards, blocks and the settings writer share.
//
// Begin with [Committer], which keeps one conditional commit in flight and interprets the store's answer. [Conflict] makes the loser of a
// race yield for a while. [HeadCheck] schedules checks for commits of other nodes. [Rules] are the settings that a commit uses.
//
// Nothing here reads a clock or does I/O.
package partition
