// Package transport is the HTTP server of a node: its two listeners, the page, and the routes for the board and its history. It holds no
// state of the board, and reaches the actors through the interfaces in Deps.
//
// It assembles these packages, each of which imports only those listed before it:
//
//   - problem: error responses, as JSON for programs and as a page for people
//   - httpjson: JSON bodies
//   - route: routes, their roles, and handlers that return errors
//   - limit: limits per client address, and trusted proxies
//   - auth: who a request comes from
//   - ws: websocket sessions
//   - groups: the routes by which players found, edit and follow groups
//   - admin: the API of operators, hosts and moderators
//
// Package place2017, the API of r/place in 2017, plugs in through Deps.LegacyAPI.
//
// Begin with the table of routes and Server.ServeHTTP in routes.go.
package transport
