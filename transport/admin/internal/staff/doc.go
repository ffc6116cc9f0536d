// Package staff has what the handlers of the admin API share. It reads who makes a change and why, translates between
// names and user IDs, and admits one uploaded picture at a time.
//
// The staff are the operators, hosts and moderators. The registry is package people's record of names, links and roles.
// Begin with ReadChange in requests.go.
package staff
