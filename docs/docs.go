// Package docs holds the manual. Its tests check that every path, identifier, flag and target in backticks exists,
// that no link is broken, and that the index lists every page.
package docs

import _ "embed" // for the files below

// OpenAPI is the description of the HTTP API, which every node serves.
//
//go:embed openapi.yaml
var OpenAPI string

// HAProxy is the configuration of the load balancer. The rehearsal of a cluster runs it.
//
//go:embed proxy/haproxy.cfg
var HAProxy string
