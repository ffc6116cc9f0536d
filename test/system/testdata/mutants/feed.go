package feed

// IgnoreGaps makes feeds accept placements although earlier ones are missing. It is set before the actors start.
var IgnoreGaps bool
