// Package networks records from which network each player has joined, and which networks are closed to newcomers.
// This helps moderators to spot one person with many names.
//
// A network is an IPv4 /24 or an IPv6 /48. The store holds only its ID, a hash that is keyed with the session key and a
// random salt. Salts expire. After that, nobody can tie an ID to an address.
//
// A user's record says from which network they came. A closure refuses a network's newcomers until a certain time.
//
// The rows are JSON in the partitions of store.Claims, beside those of package people.
// Their keys must sort before "user/", where that package's scans begin.
//
//	network/state          state: the salts and the closed networks. Every node reads it each second
//	network/of/<user's ID> record: written in the background when the user places a tile
//
// Begin with Service.Record and Service.CloseNetwork.
package networks
