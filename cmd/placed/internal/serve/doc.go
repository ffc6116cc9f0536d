// Package serve implements placed serve. It has the flags of a node, checks them, and prints what the node serves.
// Begin reading at [Command.Serve].
//
//	serve.go         the general flags, and the start of a node
//	node_config.go   turns the flags into a node's config; transport_config.go does so for its HTTP server
//	addresses.go     checks the listeners' addresses
//	domain.go        the flags for HTTPS under the operator's own name
//	signin.go        the flags for sign-in, TLS and proxies, with captcha.go and trusted_proxies.go
//	cluster*.go      the flags for clusters and edges
//	join_*.go        the secret that nodes share, and the command that adds a machine
//	backup_*.go      the flags for backups
//	webhooks.go      the flags for webhooks, and placed test-webhooks
//	logging.go       the flags for the log
//	memory.go        the limit of memory; open_files*.go has that of open files
//	announce.go      what a node prints when it starts
//	systemd.go       what a node tells systemd
//	crashpoints*.go  planted faults, only in a build with the tag crashpoints
package serve
