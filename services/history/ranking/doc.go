// Package ranking keeps the rankings of players and groups current, on the node that runs the jobs (ADR 0033).
// It reads the journals, and passes the placements to package score, which does the arithmetic.
//
// The package uses these terms:
//   - The feed is the node's copy of the board. It tells the ranker which blocks have changed.
//   - The tally is the counts of the current event, and how far each journal is counted. It is saved in a file.
//   - The peers are the other nodes of a cluster. Each keeps a copy of that file for a failover (copies.go).
//   - The rule (history.Rule) decides from the jobs, such as rollbacks and clears, which placements are public.
//   - A round brings the tally up to date, and publishes a result for the requests.
//   - A tile's owner is the player who gave it its public colour.
//   - A block is stale if a new job may have changed its counts. A recount corrects them.
//   - A follow is a player's choice of a group. Follows are records in the journal of groups.
//   - The closing is the moment when the host closed the event. From then on, only moderation changes the result.
//
// Times are Unix milliseconds. Begin with Ranker, then read counter.round.
package ranking
