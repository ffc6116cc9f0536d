// Package transport is the HTTP server of a node: its listeners, the checks that every request passes, and the table
// of routes. It holds no state of the board, and reaches the actors through the interfaces in Deps.
//
// The public listener serves players, and the desk: the page and API of hosts and moderators.
// The admin listener serves operators. A stranger is a visitor of a private board who is not signed in.
//
// The handlers are in packages by subject:
//
//   - fullboard: the full board as it is now, its pictures and its tiles
//   - pastboard: the board at an earlier time, and heat maps
//   - placing: a placement by POST, and the opening of a websocket
//   - polling: the live feed, for pages that poll
//   - eventstream: every placement, as server-sent events
//   - placementlog: the histories of tiles and users
//   - rankings, groups, directory: the top lists; editing and following groups; the list of groups
//   - page, preview, atlas: the web page; the previews of links; the pages of finished events
//   - signin, about: signing in by name; the config and the OpenAPI document
//   - admin: the API of operators, hosts and moderators
//   - place2017: the API of r/place in 2017, which plugs in through Deps.API2017
//
// They build on these packages, each of which imports only those before it:
//
//   - problem: error responses, as JSON for programs and as a page for people
//   - httpjson: JSON bodies
//   - route: routes, their roles, and handlers that return errors
//   - limit: limits per client address, and trusted proxies
//   - attachment, blocklist: the files that the settings name; the words that names may not have
//   - auth: who a request comes from
//   - ws: websocket sessions
//
// Beside the server, package domain gets certificates, and package webhook notifies other services.
//
// Begin with the table in routes.go, then read Server.ServeHTTP in middleware.go. assemble.go connects the parts.
package transport
