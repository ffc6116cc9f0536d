package shard

// IgnoreRoom makes shards accept more placements than their limits allow. It is set before the actors start.
var IgnoreRoom bool
