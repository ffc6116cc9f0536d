package sweep

import "slices"

// entries is everything that the sweep times. The order matters, because an entry sees what earlier ones have done.
var entries = slices.Concat(
	visitors, past, players, groups, staffReads, staffPeople, staffGroups, settings, exports, jobs,
	finishedEvent, stoppedNode, lastSteps,
)

var (
	form      = values{"Content-Type": "application/x-www-form-urlencoded"}
	file      = values{"Content-Type": "application/octet-stream"}
	websocket = values{
		"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Protocol": "placed.v1",
		"Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
	}
)

// visitors has what anybody may read.
var visitors = []entry{
	{call: serve, note: "after a stop", before: (*session).stopNode},
	{call: "GET /api/v1/config", keep: values{"epoch": "epoch"}},
	{call: "GET /"},
	{call: "GET /livez"},
	{call: "GET /readyz"},
	{call: "GET /api/v1/openapi.yaml"},
	{call: "GET /api/v1/manifest.webmanifest"},
	{call: "GET /api/v1/sign-in"},
	{call: "GET /api/v1/board"},
	{call: "GET /api/v1/board.png"},
	{call: "GET /api/v1/board.png?shrink=2"},
	{call: "GET /api/v1/overview.png"},
	{call: "GET /api/v1/preview.png"},
	{call: "GET /api/v1/previews/{x}/{y}/{zoom}", with: values{"zoom": "4"}},
	{call: "GET /api/v1/chunks/{col}/{row}", with: values{"col": "1", "row": "1"}},
	{call: "GET /api/v1/tiles/{x}/{y}"},
	{call: "GET /api/v1/tiles/{x}/{y}/history"},
	{call: "GET /api/v1/users/{user}/history?limit=100"},
	{call: "GET /api/v1/rankings"},
	{call: "GET /api/v1/heat.png?minutes=5"},
	{call: "GET /api/v1/heat.png?minutes=1440"},
	{call: "GET /api/v1/directory"},
	{call: "GET /api/v1/directory?search=zzz"},
	{call: "GET /api/v1/ws", headers: websocket, want: 101},
	{call: "GET /api/v1/events", until: "id:"},
	{call: "GET /api/v1/events?user=ivy&after={epoch}-1-0", until: "ivy"},
	{call: "GET /api/v1/live/{epoch}/{second}", before: (*session).setSecond},
	{call: "POST /api/v1/watchers?report=1", want: 204},

	// The API of 2017.
	{call: "GET /place", as: "{ann}"},
	{call: "GET /place/", want: 301},
	{call: "GET /place/embed", want: 301},
	{call: "GET /r/place"},
	{call: "GET /r/place/"},
	{call: "GET /api/me.json", as: "{ann}"},
	{call: "GET /api/place/board-bitmap"},
	{call: "GET /api/place/time.json", as: "{ann}"},
	{call: "GET /api/place/pixel.json?x={x}&y={y}"},
	{call: "POST /api/place/draw.json", as: "{ann}", body: "x=150&y=150&color=3", headers: form},
}

var past = []entry{
	{call: "GET /api/v1/past/{epoch}"},
	{call: "GET /api/v1/past/{epoch}/film"},
	{call: "GET /api/v1/past/{epoch}/film?fine=1"},
	{call: "GET /api/v1/past/{epoch}/board?at_ms={early}"},
	{call: "GET /api/v1/past/{epoch}/board.png?at_ms={late}"},
	{call: "GET /admin/v1/past/board?at_ms={middle}&rect={all}"},
	{call: "GET /admin/v1/past/board.png?at_ms={middle}&rect=0,0,60,60"},
}

// players follows a newcomer from the first sign-in to the erasure.
var players = []entry{
	{call: "POST /api/v1/anonymous", keep: values{"newcomer": "token"}},
	{
		call: "POST /api/login/{name}", with: values{"name": "newcomer"}, as: "{newcomer}",
		keep: values{"newcomer": "token"},
	},
	{call: "POST /api/v1/placements", as: "{newcomer}", body: `{"x":151,"y":150,"colour":3}`},
	{call: "GET /api/v1/me", as: "{newcomer}"},
	{call: "GET /api/v1/rankings/me?tiles=1", as: "{newcomer}"},
	{call: "POST /api/v1/reports", as: "{newcomer}", body: `{"x":{x},"y":{y},"reason":"text"}`, want: 202},
	{call: "POST /api/v1/qr", as: "{newcomer}", body: `{"text":"https://board.example.org/"}`},
	{call: "POST /api/v1/link", as: "{newcomer}"},
	{call: "POST /api/v1/link/replace", as: "{newcomer}", keep: values{"newcomer": "token"}},
	{call: "POST /api/v1/me/erase", as: "{newcomer}", body: `{"name":"newcomer"}`, want: 204},
	{call: "POST /api/logout", as: "{ivy}", want: 204},
}

// groups has Ann found a group, which Bob joins. Cleo founds another, and deletes it.
var groups = []entry{
	{call: "POST /api/v1/groups", as: "{ann}", body: `{"name":"Painters"}`, keep: values{"group": "id"}},
	{
		call: "PUT /api/v1/groups/{group}/templates/{template}", with: values{"template": "a"},
		as: "{ann}", body: "{new_template}",
		keep: values{"picture": "templates.0.picture", "version": "templates.0.version"},
	},
	{call: "PUT /api/v1/groups/{group}/name", as: "{ann}", body: `{"name":"Good painters"}`},
	{call: "PUT /api/v1/groups/{group}/listed", as: "{ann}", body: `{"listed":true}`},
	{call: "PUT /api/v1/me/group", as: "{bob}", body: `{"group":"{group}"}`},
	{call: "GET /api/v1/me/group", as: "{bob}"},
	{call: "GET /api/v1/groups/{group}"},
	{call: "GET /api/v1/groups/{group}/pictures/{picture}"},
	{call: "GET /api/v1/groups/{group}/previews/{picture}"},
	{call: "GET /api/v1/groups/{group}/activity", as: "{bob}"},
	{call: "POST /api/v1/groups/{group}/reservations", as: "{bob}", body: `{"tiles":[{"x":1,"y":1}]}`},
	{call: "POST /api/v1/groups/{group}/reports", as: "{cleo}", body: `{"reason":"text"}`, want: 202},
	{call: "POST /api/v1/groups/{group}/editors", as: "{ann}", body: `{"name":"bob"}`},
	{call: "POST /api/v1/groups/{group}/founder", as: "{ann}"},
	{call: "DELETE /api/v1/groups/{group}/editors?name=bob", as: "{ann}"},
	{
		call: "DELETE /api/v1/groups/{group}/templates/{template}?version={version}",
		with: values{"template": "a"}, as: "{ann}",
	},
	{
		call: "POST /api/v1/groups", note: "another", as: "{cleo}", body: `{"name":"Others"}`,
		keep: values{"other": "id"},
	},
	{call: "DELETE /api/v1/groups/{group}", with: values{"group": "{other}"}, as: "{cleo}", want: 204},
}

// staffReads has what moderators and operators look at.
var staffReads = []entry{
	{call: "GET /metrics"},
	{call: "GET /admin/v1/openapi.yaml"},
	{call: "GET /admin/v1/status"},
	{call: "GET /admin/v1/cluster"},
	{call: "GET /admin/v1/cluster/balance"},
	{call: "GET /admin/v1/regions"},
	{call: "GET /admin/v1/regions/map"},
	{call: "GET /admin/v1/regions/map/state"},
	{call: "GET /admin/v1/regions/map/board.png"},
	{call: "GET /admin/v1/activity"},
	{call: "GET /admin/v1/tiles/{x}/{y}/history"},
	{call: "GET /admin/v1/users/{user}/history"},
	{call: "GET /admin/v1/timing?user={user}"},
	{call: "GET /admin/v1/painters?rect=0,0,100,100"},
	{call: "GET /admin/v1/painters?rect={all}"},
	{call: "GET /admin/v1/reports"},
	{call: "GET /admin/v1/parties?tile={x},{y}"},
	{call: "GET /admin/v1/parties?report={report}", before: (*session).setReport},
	{call: "GET /admin/v1/raid?report={report}"},
	{call: "POST /admin/v1/pictures", note: "12 players", body: `{"users":{twelve_users},"since_ms":1}`},
	{call: "POST /admin/v1/reports/{id}", with: values{"id": "{report}"}, body: `{"state":"dismissed"}`},
	{call: "placed version"},
	{call: "placed completion bash"},
	{call: "placed ctl status"},
	{call: "placed ctl cluster status"},
	{call: "placed ctl cluster balance"},
	{call: "placed ctl region list"},
	{call: "placed ctl region top"},
	{call: "placed ctl painters {all}"},
	{call: "placed ctl reports"},
	{call: "POST /admin/v1/verify"},
	{call: "placed ctl verify"},
}

// staffPeople has the staff's tools for players, invites and roles.
var staffPeople = []entry{
	{call: "POST /admin/v1/moderators", body: `{"name":"thehost","role":"host"}`, keep: values{"invite": "link"}},
	{call: "POST /api/v1/invite", body: `{"invite":"{invite}"}`, keep: values{"host": "token"}},
	{call: "GET /admin/v1/moderators"},
	{call: "GET /api/v1/desk/", as: "{host}"},
	{call: "GET /api/v1/desk/log", as: "{host}"},
	{call: "GET /api/v1/desk/log?q=zzz", as: "{host}"},
	{call: "POST /admin/v1/moderators/undo", body: `{"user":"thehost","since_ms":1,"dry_run":true}`},
	{call: "placed ctl moderator add helper --url http://localhost"},
	{call: "placed ctl moderator list"},
	{call: "placed ctl moderator link helper --url http://localhost"},
	{call: "placed ctl moderator undo helper --since 1h"},
	{call: "placed ctl moderator remove helper"},

	{call: "GET /admin/v1/people"},
	{call: "GET /admin/v1/people?search=zzz"},
	{call: "POST /admin/v1/people/rename", body: `{"user":"dan","name":"daniel"}`},
	{call: "POST /admin/v1/people/link", body: `{"user":"daniel"}`},
	{call: "POST /admin/v1/people/erase", body: `{"user":"daniel"}`},
	{call: "placed ctl people list"},
	{call: "placed ctl people rename eve evelyn"},
	{call: "placed ctl people new-link evelyn --url http://localhost"},
	{call: "placed ctl people erase evelyn --yes"},

	{call: "POST /admin/v1/bans", body: `{"user":"{troll}"}`},
	{call: "GET /admin/v1/bans"},
	{call: "GET /admin/v1/bans?q=zzz"},
	{call: "DELETE /admin/v1/bans/{user}", with: values{"user": "{troll}"}},
	{call: "placed ctl ban add finn"},
	{call: "placed ctl ban list"},
	{call: "placed ctl unban finn"},

	{call: "POST /admin/v1/invites/parse", body: `{"text":{guests}}`},
	{call: "POST /admin/v1/invites/preview", body: `{"text":{guests}}`},
	{call: "POST /admin/v1/invites", body: `{"count":100}`, want: 201},
	{call: "GET /admin/v1/invites"},
	{call: "POST /admin/v1/invites/revoke", body: `{"invites":["gus"]}`},
	{call: "placed ctl invite create 100 --url http://localhost"},
	{call: "placed ctl invite list --url http://localhost"},
	{call: "placed ctl invite revoke hana"},

	{call: "POST /admin/v1/room", body: `{"on":true}`},
	{call: "GET /admin/v1/room"},
	{call: "placed ctl room new"},
	{call: "placed ctl room show"},
	{call: "placed ctl room off"},
}

// staffGroups changes Ann's group. She first adds each template that the staff deletes.
var staffGroups = []entry{
	{call: "GET /admin/v1/groups"},
	{call: "GET /admin/v1/groups/{group}"},
	{
		call: "DELETE /admin/v1/groups/{group}/templates/{template}", with: values{"template": "b"},
		before: addTemplate("b"), want: 204,
	},
	{call: "placed ctl groups delete-template {group} c --yes", before: addTemplate("c")},
	{call: "PUT /admin/v1/groups/{group}/name", body: `{"name":"Renamed"}`, want: 204},
	{call: "PUT /admin/v1/groups/{group}/founder", body: `{"user":"bob"}`, want: 204},
	{call: "DELETE /admin/v1/groups/{group}", want: 204},
	{call: "POST /admin/v1/groups/{group}/restore", body: `{}`, want: 204},
	{call: "placed ctl groups list"},
	{call: "placed ctl groups show {group}"},
	{call: "placed ctl groups rename {group} Again"},
	{call: "placed ctl groups hand-over {group} ann"},
	{call: "placed ctl groups remove {group} --yes"},
	{call: "placed ctl groups restore {group}"},
}

var settings = []entry{
	{call: "POST /admin/v1/palette/parse", body: "#ffffff\n#000000\n", headers: file},
	{
		call: "POST /admin/v1/attachments/{kind}", with: values{"kind": "rules"}, body: "Be kind.", headers: file,
		keep: values{"rules": "id"},
	},
	{call: "GET /admin/v1/settings", keep: values{"base": "version"}},
	{call: "PUT /admin/v1/settings", body: `{"base":{base},"patch":{"rules_id":"{rules}"}}`},
	{call: "GET /admin/v1/attachments/{kind}/{id}", with: values{"kind": "rules", "id": "{rules}"}},
	{call: "GET /api/v1/attachments/{kind}/{id}", with: values{"kind": "rules", "id": "{rules}"}},
	{call: "GET /admin/v1/settings/history"},
	{call: "POST /admin/v1/blocked-words/preview", body: `{"text":{words},"name":"abc"}`},
	{call: "placed ctl settings set --blocked-words words.txt"},
	{call: "GET /admin/v1/blocked-words"},
	{call: "GET /admin/v1/blocked-words/names"},
	{call: "POST /admin/v1/refresh", want: 204},
	{call: "placed ctl settings get"},
	{call: "placed ctl settings history"},
	{call: "placed ctl settings plan add --at 2h --cooldown 1m"},
	{call: "placed ctl settings plan list -o json", keep: values{"change": "0.id"}},
	{call: "placed ctl settings plan remove {change}"},
	{call: "placed ctl region size 200"},
	{call: "placed ctl region move 0,0 any"},
	{call: "POST /admin/v1/regions", body: `{"action":"move","area":{"x":0,"y":0,"width":1,"height":1}}`},
	{call: "GET /admin/v1/cluster/balance", note: "for its version", keep: values{"layout": "settings_version"}},
	{
		call: "POST /admin/v1/cluster/balance", want: 204,
		body: `{"plan":{"settings_version":{layout},"changes":[],"nodes":[]}}`,
	},
	{
		call: "POST /admin/v1/regions/map/actions", body: `{"action":"resize","size":100}`,
		headers: values{"Placed-Page": "1"}, want: 204,
	},
}

var exports = []entry{
	{call: "GET /admin/v1/export?format=csv"},
	{call: "GET /admin/v1/export?format=csv&public=true&names=true"},
	{call: "GET /admin/v1/export?format=csv&rect=0,0,10,10"},
	{call: "GET /admin/v1/export?format=csv&from={last_minute}"},
	{call: "GET /admin/v1/export?format=ndjson"},
	{call: "GET /admin/v1/export?format=png"},
	{call: "GET /admin/v1/export?format=gif"},
	{call: "POST /admin/v1/backup"},
}

// jobs has what changes many tiles, and the reads that such a change makes costly.
var jobs = []entry{
	{call: "POST /admin/v1/rollback", note: "preview", body: `{"user":"{vandal}","since_ms":1,"dry_run":true}`},
	{
		call: "POST /admin/v1/rollback", body: `{"user":"{vandal}","since_ms":1,"dry_run":false}`,
		want: 202, await: (*session).awaitJobs,
	},
	{call: "GET /api/v1/past/{epoch}/board?at_ms={early}", note: "after a rollback", background: true},
	{call: "GET /api/v1/rankings", note: "after a rollback"},
	{call: "GET /api/v1/tiles/{x}/{y}", note: "after a rollback"},
	{call: "placed ctl rollback --rect {all} --since 1h", note: "preview"},
	{call: "placed ctl rollback --user finn --since 1h --yes --wait"},
	{call: "placed ctl remove {spammer} --since 9000h --yes --wait"},
	{
		call: "POST /admin/v1/removals", note: "50 players, preview",
		body: `{"users":{fifty_users},"since_ms":1,"dry_run":true}`,
	},
	{
		call: "POST /admin/v1/removals", note: "50 players", body: `{"users":{fifty_users},"since_ms":1,"dry_run":false}`,
		want: 202, await: (*session).awaitRemoval, keep: values{"id": "id"},
	},
	{call: "GET /admin/v1/removals/{id}"},
	{call: "GET /admin/v1/parties?removal={id}"},
	{call: "POST /admin/v1/removals/{id}/undo", body: `{"dry_run":false}`, want: 202, await: (*session).awaitRemoval},
	{
		call: "POST /admin/v1/stamp", body: `{"picture":"{stamp}","x":100,"y":100,"dry_run":false}`,
		want: 202, await: (*session).awaitJobs,
	},
	{
		call: "POST /admin/v1/clear", body: `{"rect":{"x":100,"y":100,"width":100,"height":100}}`,
		want: 202, await: (*session).awaitJobs,
	},
	{call: "placed ctl stamp stamp.png --at 100,100 --yes --wait"},
	{call: "POST /api/place/drawrect.json", as: "{operator}", body: "x=100&y=100&width=20&height=20", headers: form},
	{call: "placed ctl clear 100,100,100,100 --yes --wait"},
	{call: "GET /admin/v1/jobs"},
	{call: "placed ctl jobs"},
}

// finishedEvent ends the event, and reads its atlas.
var finishedEvent = []entry{
	{call: "placed ctl event next --yes --wait"},
	{call: "GET /archive/{event}/", with: values{"event": "1"}, background: true},
	{call: "GET /archive/{event}/{file}", note: "event.zip", with: values{"event": "1", "file": "event.zip"}},
	{call: "GET /admin/v1/finished-events/{event}/{file}", with: values{"event": "1", "file": "film.gif"}},
	{call: "GET /archive/"},
	{call: "GET /admin/v1/finished-events"},
	{call: "GET /api/v1/users/{user}/history?limit=100", note: "next event"},
	{call: "GET /api/v1/heat.png?minutes=60", note: "next event"},
	{call: "placed ctl event list"},
	{call: "placed ctl event hide 1"},
	{call: "placed ctl event show 1"},
	{call: "placed ctl event rename 1 First"},
	{call: "POST /admin/v1/finished-events/{event}", with: values{"event": "1"}, body: `{"title":"The first"}`},
	{call: serve, note: "after kill -9", before: (*session).killNode},
}

// stoppedNode has the commands that open the board themselves.
var stoppedNode = []entry{
	{call: "placed export -o all.csv --data-dir {data}", before: (*session).stopNode, writes: "all.csv"},
	{call: "placed export -o all.csv.gz --data-dir {data}", writes: "all.csv.gz"},
	{call: "placed export -o film.gif --data-dir {data}", writes: "film.gif"},
	{call: "placed export -o frames --format frames --data-dir {data}", writes: "frames"},
	{call: "placed import all.csv --data-dir imported", writes: "imported"},
	{call: "placed backup board.tar --data-dir {data}", writes: "board.tar"},
	{call: "placed test-backup board.tar"},
	{call: "placed restore board.tar --data-dir restored", writes: "restored"},
}

// lastSteps has what leaves nothing to measure.
var lastSteps = []entry{
	{call: "placed ctl board reset --yes", before: (*session).startNode},
	{call: "placed ctl cluster drain"},
}
