package store

import "context"

// BatchReader is a Store that reads several rows of one partition for little more than the price of one.
type BatchReader interface {
	// ConfirmedRows is ConfirmedRow for several keys. The result lacks the rows that do not exist.
	ConfirmedRows(ctx context.Context, p Partition, keys []string) (map[string][]byte, error)
}

// Prefetch returns a view like that of Confirmed, in which the caller may read only the given rows. If the store is a
// BatchReader, Prefetch reads them all in one request. If that fails, each read of the view returns the error.
func Prefetch(ctx context.Context, st RowReader, p Partition, keys []string) RowReader {
	reader, ok := st.(BatchReader)
	if !ok {
		return Confirmed(st)
	}
	values, err := reader.ConfirmedRows(ctx, p, keys)
	return prefetched{values, err}
}

type prefetched struct {
	values map[string][]byte
	err    error
}

// Row implements RowReader.
func (f prefetched) Row(_ context.Context, _ Partition, key string) ([]byte, error) {
	value, found := f.values[key]
	if f.err == nil && !found {
		return nil, ErrNotFound
	}
	return value, f.err
}
