vcl 4.1;

# Varnish as a cache in front of placed. It asks the node for the board about once a second, however many people come.
# While pages poll, it also serves the page and its changes. docs/watchers.md says how to raise Varnish's limits for that.
# Put this file into /etc/varnish/default.vcl (Varnish 6.0 or later) and change the address. Start placed with
# --trusted-proxies=127.0.0.1/32, the address that Varnish connects from. Varnish has no TLS: put hitch or nginx in front of it.
# test/system/cache_test.go runs this file.

import std;

backend default {
	.host = "127.0.0.1";
	.port = "8080";
	.first_byte_timeout = 10s;
	.between_bytes_timeout = 10s;
	.connect_timeout = 2s;
	.probe = {
		.url = "/readyz";
		.interval = 1s;
		.timeout = 2s;
		.window = 3;
		.threshold = 2;
		.initial = 2;
	}
}

sub vcl_recv {
	# Remove what clients send in this header: with --auth=proxy, placed takes the user's name from it. Delete this line only if the proxy
	# in front of Varnish signs people in and always replaces the header. If you set --auth-header, use that name here.
	unset req.http.X-Forwarded-User;
	unset req.http.X-Page-Origin; # only this file sets it
	# Varnish does not check later requests on a connection that it pipes. So pipe only requests that end their connection. First
	# websockets: /api/v1/ws, and /place of the API of 2017. If you set --base-path, put it in front of these paths and those below.
	if (req.method == "GET" && req.url ~ "^/(api/v1/ws|place)(\?|$)" &&
		req.http.Upgrade ~ "(?i)^websocket$" && req.http.Connection ~ "(?i)(^|[, ])upgrade([, ]|$)") {
		return (pipe);
	}
	unset req.http.Upgrade;
	# Then the event stream. With pass, Varnish would keep in memory all that a slow listener has not read yet.
	if (req.method == "GET" && req.url ~ "^/api/v1/events(\?|$)") {
		return (pipe);
	}
	if (req.method != "GET" && req.method != "HEAD") {
		return (pass);
	}
	# Answers that are the same for everybody. Cookies and ranges do not bypass the cache.
	# Cookies and tokens pass, because a private board needs them. It marks its answers private, so Varnish stores none of them.
	if (req.url ~ "^/api/v1/(board|(board|overview|heat|preview)\.png|config|rankings|directory|manifest\.webmanifest|(chunks|tiles|previews)/[0-9/]+(history)?|(live|past|attachments)/[0-9a-z/.]+|groups/[a-z2-7]+(/activity|/(pictures|previews)/[0-9a-f]+)?)(\?|$)") {
		# The query counts only where it chooses the answer: a group's version, a part of a picture, a time, a search, a page.
		if (req.url !~ "^/api/v1/(groups/[a-z2-7]+\?version=[0-9]+$|board\.png\?(.*&)?(rect|shrink)=|past/|heat\.png|directory|tiles/[0-9/]+history)") {
			set req.url = regsub(req.url, "\?.*$", "");
		}
		unset req.http.Range;
		# The cache keeps one copy for the pages of all origins. vcl_deliver adds their CORS headers.
		set req.http.X-Page-Origin = req.http.Origin;
		unset req.http.Origin;
		# While the node is healthy, pictures and tile details may be 8 s old, so that a rollback reaches them within ten.
		# A board may be older, because clients catch up over their websocket.
		if (std.healthy(req.backend_hint) && req.url !~ "^/api/v1/(board$|chunks/)") {
			set req.grace = 8s;
		}
		return (hash);
	}
	# The board for programs of 2017. They cannot ask for changes that they missed, so it is at most two seconds old, as its header
	# allows. With the flag nocache they ask for the newest one. Answers to pages (with Origin) differ by page and are not cached.
	if (req.url ~ "^/api/place/board-bitmap(\?|$)" && req.url !~ "[?&]nocache(=|&|$)" && !req.http.Origin) {
		set req.url = "/api/place/board-bitmap";
		unset req.http.Range;
		set req.grace = 1s;
		return (hash);
	}
	# The page, its files, and the pages of finished events. Varnish keeps what the node marks public, which the index is only while pages
	# poll. A link to a spot or to a group has a preview of its own, and no other query counts.
	if (req.url ~ "^/(worker\.js|assets/[\w./-]+|archive/([0-9]+/(?!event\.zip)[\w.-]*)?)?(\?|$)") {
		if (req.url ~ "^/\?(.*&)?(at|group)=") {
			set req.url = "/?" + regsuball(regsub(req.url, "^/\?", "&"), "&(?!at=|group=)[^&]*", "");
		} else {
			set req.url = regsub(req.url, "\?.*$", "");
		}
		return (hash);
	}
	# Everything else passes through: signing in, placements.
	return (pass);
}

sub vcl_hash {
	hash_data(req.url);
	# Clients can write anything into these headers. So they count only for the page, which names its own address.
	if (req.url !~ "^/api/") {
		hash_data(req.http.X-Forwarded-Proto + "://" + req.http.Host);
	}
	return (lookup);
}

sub vcl_backend_fetch {
	# Programs of 2017 never get an old board. If the node hangs, they get an error soon.
	if (bereq.url ~ "^/api/place/board-bitmap") {
		set bereq.first_byte_timeout = 2s;
	}
}

sub vcl_backend_response {
	# No copy is served for longer than 30 s, so what is removed or turns private leaves the cache.
	if (beresp.ttl > 30s) {
		set beresp.ttl = 30s;
	}
	if (bereq.url !~ "^/api/(place/|v1/(board(\.png)?$|overview|config|rankings|chunks|tiles/[0-9/]+$|groups))") {
		# The page, the live feed, the past and parts of pictures are never sent after they have expired.
		set beresp.grace = 0s;
		if (beresp.http.Cache-Control !~ "public") {
			# Requests do not wait for each other until a public answer comes, or for five seconds.
			set beresp.ttl = 5s;
			set beresp.uncacheable = true;
			return (deliver);
		}
		if (beresp.status == 503) {
			set beresp.ttl = 1s; # Varnish ignores the max-age of this status
		}
	} else if (beresp.status == 200 || beresp.status == 304) {
		# If the node stops, the last board stays visible for the rest of those 30 s.
		set beresp.grace = 30s - beresp.ttl;
	} else if (bereq.is_bgfetch) {
		# Do not replace a board by an error.
		return (abandon);
	}
}

sub vcl_pipe {
	if (req.http.Upgrade) {
		set bereq.http.Upgrade = req.http.Upgrade;
		set bereq.http.Connection = "Upgrade";
	} else {
		set bereq.http.Connection = "close";
	}
}

sub vcl_deliver {
	# The node lists --allowed-origins in a header, separated by spaces.
	if (req.http.X-Page-Origin ~ "^https?://" && std.strstr(" " + resp.http.Placed-Allowed-Origins + " ", " " + req.http.X-Page-Origin + " ")) {
		set resp.http.Access-Control-Allow-Origin = req.http.X-Page-Origin;
		set resp.http.Access-Control-Allow-Credentials = "true";
	}
	if (obj.hits > 0) {
		set resp.http.X-Cache = "HIT";
	} else {
		set resp.http.X-Cache = "MISS";
	}
	unset resp.http.Via;
	unset resp.http.X-Varnish;
}
