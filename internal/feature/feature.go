// Package feature lists what older releases would misread, and makes it wait until an upgrade is finished (ADR 0030).
//
// Each feature needs a level. A node's level is the highest that its release knows, and the nodes gossip it.
// A board's level is the highest that was ever used on it, and package people stores it.
// Begin with the table below. Then read Gate, which waits for older nodes, and Hold, which waits for the operator.
package feature

// Feature is something whose stored form older releases would misread.
type Feature struct {
	Name  string // a plural noun, for messages
	Level int

	// storesNothingNew marks a feature that never raises the board's level. It waits for older nodes, but not for a Hold.
	storesNothingNew bool
}

// The features. Those that are new in a release get the level after that of the release before.
var (
	// NameRows stores players' names as rows. While it waits, names go into the journal, where only long ones do not fit.
	NameRows       = add(1, "names of more than 48 bytes")
	Renames        = add(1, "renames")
	NewLinks       = add(1, "new links")
	Erasures       = add(1, "erasures")
	Removals       = add(1, "removals")
	ModeratorUndos = add(1, "undos of moderators")
	Stamps         = add(1, "stamps")
	RollbackEnds   = add(1, "rollbacks with an end time")
	NextEvents     = add(1, "next events")
	Groups         = add(1, "groups")
	SavedTurns     = add(1, "saved turns")
	// SignOuts waits because 0.2.0 cannot read the revocation of somebody who has no link.
	SignOuts = add(1, "sign-outs of players without a link")

	GroupUndos = add(2, "undos of the staff's decisions about groups")
	// ListedGroups waits because an older node would stop reading the journal of groups.
	ListedGroups = add(2, "listed groups")
	// PrivateBoards waits because an older node would show the board to everybody.
	PrivateBoards = add(2, "private boards")
	// Captchas waits because an older node would admit newcomers without one.
	Captchas = add(2, "captchas")
	// OpenAreas waits because an older node would accept placements outside the area.
	OpenAreas = add(2, "open areas")

	EventCorrections = add(2, "corrections of finished events")
	// RollbacksAcrossEvents waits because an older node would not start such a job, although it reads one correctly.
	RollbacksAcrossEvents = addFeature(Feature{Name: "rollbacks across events", Level: 2, storesNothingNew: true})

	// ExternalSignOuts waits because an older node would let these users in.
	ExternalSignOuts = add(3, "sign-outs of jwt and proxy users")

	// GuestLists waits because an older node would admit newcomers without an invite.
	GuestLists = add(4, "guest lists")
	// SimilarNames waits because an older node would neither find nor erase the second of Ian and Lan.
	SimilarNames = add(4, "similar names")
	// BlockedWords waits because an older node would accept names with these words.
	BlockedWords = add(4, "blocked words")
	// ProjectorSwitches waits because an older node's projector would show the board and the names.
	ProjectorSwitches = add(4, "projector switches")

	// NamedUsers lets nodes on Cassandra skip the name's row of an anonymous player.
	// It waits because an older node would store a name without telling the others.
	NamedUsers = add(5, "faster name lookups on Cassandra")
)

// PlayerFactsLevel is the level from which a node can decode a placement that carries facts about its player.
// It is no Feature, because nothing waits for it: an older node gets the placement without the facts.
const PlayerFactsLevel = 4

// TurnReportsLevel is the level from which a node can decode an owner's report of a placement's turn.
// Nothing waits for it either: an older node gets no report, and reads the store instead.
const TurnReportsLevel = 5

var all []Feature

func add(level int, name string) Feature { return addFeature(Feature{Name: name, Level: level}) }

func addFeature(f Feature) Feature {
	all = append(all, f)
	return f
}

// Newest stands for all features of this release together.
func Newest() Feature { return Feature{Name: "the newest features", Level: Level()} }

// Level returns the level of this release.
func Level() (level int) {
	for _, f := range all {
		level = max(level, f.Level)
	}
	return level
}
