package cassandra

import (
	"cmp"
	"context"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// requestKind describes a request for the metrics.
type requestKind struct {
	op    string
	class store.Class // of the partition that the request is about, or 0
}

// purposeOfClass names what each class of partitions holds.
var purposeOfClass = map[store.Class]string{
	store.ClassShard:       "shards",
	store.ClassBlock:       "blocks",
	store.ClassSettings:    "settings",
	store.ClassPeople:      "people",
	store.ClassCheckpoints: "checkpoints",
	store.ClassBanIndex:    "bans",
	store.ClassClaims:      "names-and-networks",
	store.ClassEvents:      "event-stream",
	store.ClassGroups:      "groups",
	store.ClassNamedUsers:  "named-users",
}

// purposeHealth is the purpose of the requests about no partition. Nearly all of them are probes, or use the roster.
const purposeHealth = "health"

// opProbeHost counts only by purpose. Probes also go to hosts that are down, so their failures must raise no alert.
const opProbeHost = "probe_host"

// purpose says why a request is made: the background worker that makes it, or else the data that it is about.
func (k requestKind) purpose(ctx context.Context) string {
	return cmp.Or(worker.Name(ctx), purposeOfClass[k.class], purposeHealth)
}
