package board

// Limits of rankings.
const (
	RankedMax        = 100  // entries of a top list
	StandingTilesMax = 5000 // positions in OwnRanks.Tiles; a player who has more gets an even sample
)

// Rankings are the top lists, which are the same for everybody.
type Rankings struct {
	Loading bool  `json:"loading"` // the node is still counting, and all other fields are empty
	AtMs    int64 `json:"at_ms"`   // when the counts were taken, in Unix milliseconds

	Event PeriodRankings `json:"event,omitzero"`
	Hour  PeriodRankings `json:"hour,omitzero"` // the last hour; on a frozen board, the hour up to the last placement
}

// PeriodRankings has the totals and the top lists of the placements of one period.
type PeriodRankings struct {
	Players    int `json:"players"`
	Placements int `json:"placements"`

	Standing TopLists `json:"standing"` // by the tiles that owe their present colour to a player
	Placed   TopLists `json:"placed"`   // by all placements
}

// TopLists has the best players and groups by one measure, the best first. Nobody is listed with 0 tiles.
type TopLists struct {
	Players []RankedPlayer `json:"players"`
	Groups  []RankedGroup  `json:"groups"`

	// A full list may end within a tie. These count the players and groups who share its last rank, but are left out.
	MoreTiedPlayers int `json:"more_tied_players,omitempty"`
	MoreTiedGroups  int `json:"more_tied_groups,omitempty"`
}

// Score is a count of tiles, and the rank that it gives.
type Score struct {
	Tiles int `json:"tiles"`
	Rank  int `json:"rank"` // one more than the number of those with more tiles; 0 without tiles
}

// RankedPlayer is a player in a top list.
type RankedPlayer struct {
	User        UserID `json:"user"`
	DisplayName Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	Score
	Placed int `json:"placed,omitempty"` // all placements in the list's period
}

// RankedGroup is a group in a top list. Its tiles are those of its followers: the current ones, or those at the closing.
type RankedGroup struct {
	ID   GroupID `json:"id"`
	Name Name    `json:"name"`
	Score
	Placed int `json:"placed,omitempty"` // as in RankedPlayer

	// Listed says that the group is in the directory. The projector and the ending name only such groups.
	Listed bool `json:"listed,omitempty"`
}

// Scores are the scores of a player or a group in one period.
type Scores struct {
	Standing Score `json:"standing"`
	Placed   Score `json:"placed"`
}

// OwnRanksQuery asks for the OwnRanks of a user.
type OwnRanksQuery struct {
	User      UserID
	WithTiles bool
}

// OwnRanks are the scores of one player. Its first fields mean the same as in Rankings.
type OwnRanks struct {
	Loading bool   `json:"loading"`
	AtMs    int64  `json:"at_ms"`
	Event   Scores `json:"event"`
	Hour    Scores `json:"hour"`

	Group *GroupRanks `json:"group,omitempty"` // nil unless the player follows one
	Tiles [][2]int    `json:"tiles,omitempty"` // x and y of the player's standing tiles, if the query asked for them
}

// GroupRanks are the scores of one group.
type GroupRanks struct {
	ID    GroupID `json:"id"`
	Name  Name    `json:"name"`
	Event Scores  `json:"event"`
	Hour  Scores  `json:"hour"`
}
