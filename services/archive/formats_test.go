package archive

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
)

// Spreadsheets and scripts re-save a history in many formats. Each of these files holds the same
// placement.
func TestResavedHistories(t *testing.T) {
	want := Row{AtMs: 1491077462000, User: "AAA", Colour: 11, Area: Area{Rect: board.Rect{X: 9, Y: 2, Width: 1, Height: 1}}}
	values := func(r Row) string { return fmt.Sprint(r.AtMs, r.User, r.Colour, r.Area.Rect) }
	rows2017 := "1491077462000,AAA,9,2,11\n"
	for name, content := range map[string]string{
		"Excel in Germany":          "ts;user;x_coordinate;y_coordinate;color\r\n1491077462000;AAA;9;2;11\r\n",
		"Excel with a sep line":     "sep=;\nts;user;x_coordinate;y_coordinate;color\n1491077462000;AAA;9;2;11\n",
		"tabs":                      "ts\tuser\tx_coordinate\ty_coordinate\tcolor\n1491077462000\tAAA\t9\t2\t11\n",
		"pandas with an index":      ",ts,user_hash,x_coordinate,y_coordinate,color\n0,1491077462000,AAA,9,2,11\n",
		"pandas with floats":        Header2017 + "\n1491077462000.0,AAA,9.0,2.0,11.0\n",
		"pandas without names":      "0,1,2,3,4\n" + rows2017,
		"tabs with an index":        "\tts\tuser\tx_coordinate\ty_coordinate\tcolor\n0\t1491077462000\tAAA\t9\t2\t11\n",
		"an empty line, no header":  "\r\n" + rows2017,
		"another order":             "x,y,Color,User,Time\n9,2,11,AAA,1491077462000\n",
		"more columns":              "ts,user,x_coordinate,y_coordinate,color,note,\n1491077462000,AAA,9,2,11,\"a, b\",\n",
		"quotes and spaces":         "\"ts\", \"user\", \"x_coordinate\", \"y_coordinate\", \"color\"\n\"1491077462000\", \"AAA\", 9, 2, 11 \n",
		"a spreadsheet's numbers":   "ts;user;x_coordinate;y_coordinate;color\n1,491077462000E+12;AAA;9,00E+00;2,0;1,10E+01\n",
		"no header":                 rows2017,
		"no header, but an index":   "0," + rows2017,
		"a title and empty lines":   "Our evening\n\n" + Header2017 + "\n\n" + rows2017 + ",,,,\n\n",
		"an old Mac":                Header2017 + "\r" + "1491077462000,AAA,9,2,11\r",
		"UTF-16":                    toUTF16(Header2017 + "\r\n" + rows2017),
		"pandas' index and numbers": ",0,1,2,3,4\n0," + rows2017,
		"no header, but a BOM":      "\ufeff" + rows2017,
		"Python on Windows":         "timestamp,user_id,pixel_color,coordinate\r\r\n2017-04-01 20:11:02 UTC,AAA,#009EAA,\"9,2\"\r\r\n",
		"2022, no header":           "2017-04-01 20:11:02 UTC,AAA,#009EAA,\"9,2\"\n",
		"2022, semicolons":          "timestamp;user_id;pixel_color;coordinate\n2017-04-01 20:11:02 UTC;AAA;#009EAA;9,2\n",
		"2022, another order":       "coordinate,pixel_color,user_id,timestamp\n\"9,2\",#009EAA,AAA,2017-04-01 20:11:02 UTC\n",
		"2023, no header":           "2017-04-01 20:11:02 UTC,AAA,\"-1491,-998\",#009EAA\n",
		"2023, an index":            "Unnamed: 0," + header2023 + "0,2017-04-01 20:11:02 UTC,AAA,\"-1491,-998\",#009EAA\n",
	} {
		t.Run(name, func(t *testing.T) {
			got, bad, err := readRows(t, testfile.Temp(t, "history.csv", content))
			if err != nil || len(bad) > 0 || len(got) != 1 || values(got[0]) != values(want) {
				t.Fatalf("got %+v, %q, %v; want %+v", got, bad, err, want)
			}
		})
	}
}

// toUTF16 returns text in UTF-16 as Windows saves it.
func toUTF16(text string) string {
	b := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		b = append(b, byte(unit), byte(unit>>8))
	}
	return string(b)
}

func TestParseTime(t *testing.T) {
	for text, want := range map[string]int64{
		"1491077462": 1491077462000, "1491077462.25": 1491077462250, "1491077462,25": 1491077462250,
		"1491077462250": 1491077462250, "1491077462250.0": 1491077462250, "1.491077462250e+12": 1491077462250,
		"1491077462250000": 1491077462250, "1491077462250000000": 1491077462250, "5": 5,
		"2017-04-01 20:11:02": 1491077462000, "2017-04-01 20:11:02.25 UTC": 1491077462250, "2017-04-01T20:11:02Z": 1491077462000,
		"2017-04-01T22:11:02+02:00": 1491077462000, "2017-04-01 13:11:02.250-07": 1491077462250, "2017-04-01 20:11:02 +0000 UTC": 1491077462000,
		"4/13/2017, 8:11:02\u202fPM": 1492114262000, "2017/04/01 20:11": 1491077460000, "1.4.2017 20:11:02": 1491077462000, "13/04/2017 20:11:02": 1492114262000, "4/13/2017 8:11:02 PM": 1492114262000,
		"04/04/2017 00:00:00": 1491264000000,
		"1 Apr 2017 20:11:02": 1491077462000, "01-Apr-2017 20:11:02": 1491077462000, "April 1, 2017 8:11:02 PM": 1491077462000, "Sat, 01 Apr 2017 20:11:02 GMT": 1491077462000,
	} {
		if got, err := parseTime(text); err != nil || got != want {
			t.Errorf("%q: %d, %v; want %d", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"1.49108E+12": "rounded", "11:02.3": "has no date", "2017-04-01": "neither", "2017-13-01 20:11": "neither", "2017-04-01 20:11 CET": "neither",
		"4/1/17 20:11": "year first", "1-4-2017 20:11": "year first", "42826.8410": "not a Unix time", "": "neither",
	} {
		if got, err := parseTime(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %d, %v; want an error with %q", text, got, err, want)
		}
	}
}

// "1,000" must not put a tile into column 1 of a board that also has a column 1000.
func TestThousandsSeparatorsAreNotDecimals(t *testing.T) {
	good, bad, err := readRows(t, testfile.Temp(t, "history.csv", "ts;user;x;y;pixel_color\n1;a;1,000;0;#000000\n1;a;0;-1.000;#000000\n1;a;7.000;\u22121;#000000\n"))
	if err != nil || len(good) != 1 || good[0].Area.Rect.Y != 999 || len(bad) != 2 || !strings.Contains(bad[0], "thousands separators") {
		t.Errorf("got %+v, %q, %v", good, bad, err)
	}
}

func TestRoundedNumbersAreRefused(t *testing.T) {
	for _, text := range []string{"1.2E+03", "1.5", "1E+02", "E", "1E", "", "1E-01", "."} {
		if n, err := parseInteger(text); err == nil {
			t.Errorf("%q was read as %d", text, n)
		}
	}
}

// A history with unrecognized columns is refused, and the message names what is missing.
func TestUnknownColumns(t *testing.T) {
	for content, want := range map[string]string{
		"ts,x,y,color\n1,2,3,4\n":                                 `line 1: ` + ErrHeader.Error() + `: "ts,x,y,color" has no column for the user`,
		"\n\nzeit,wer,spalte\n":                                   "line 3: " + ErrHeader.Error(),
		"Our evening\nts;who;coordinate;hue\n1;a;2,3;4\n":         "line 2: " + ErrHeader.Error() + `: "ts;who;coordinate;hue" has no column for the user and the colour`,
		"zeit,wer,spalte,zeile,farbe\n1491077462000,AAA,9,2,11\n": `line 1: ` + ErrHeader.Error() + `: "zeit,wer,spalte,zeile,farbe"; write a line like "ts,`,
	} {
		if _, _, err := readRows(t, testfile.Temp(t, "history.csv", content)); !errors.Is(err, ErrHeader) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", content, err, want)
		}
	}
}

// An import reads its files more than once. A pipe would lack its first rows the second time.
func TestPipesAreRefused(t *testing.T) {
	if _, _, err := readRows(t, os.DevNull); err == nil || !strings.Contains(err.Error(), "save its content as a file") {
		t.Errorf("got %v, want the advice to save a file", err)
	}
}

// The first row of a file without a header must not be mistaken for one.
func TestFirstRowIsNotAHeader(t *testing.T) {
	for _, content := range []string{"1491077462000,1,2,3,4\n", "0,1491077462000,1,2,3,4\n", "1491077462000,user,2,3,4\n"} {
		if good, bad, err := readRows(t, testfile.Temp(t, "history.csv", content+content)); len(good) != 2 || len(bad) > 0 || err != nil || good[0].AtMs != 1491077462000 || good[0].Colour != 4 {
			t.Errorf("%q: %+v, %q, %v", content, good, bad, err)
		}
	}
}

// An ambiguous date aborts the import, because skipping such rows would lose part of the history.
func TestAmbiguousDatesAreFatal(t *testing.T) {
	path := testfile.Temp(t, "history.csv", Header2017+"\n13/02/2017 20:11,AAA,9,2,11\n01/02/2017 20:11,AAA,9,2,11\n")
	good, _, err := readRows(t, path)
	if want := path + `:3: time "01/02/2017 20:11"`; len(good) != 1 || err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "2017-04-01") {
		t.Fatalf("%d rows, %v; want %q and the fix", len(good), err, want)
	}
}

func zstandard(content string) string {
	w, _ := zstd.NewWriter(nil)
	return string(w.EncodeAll([]byte(content), nil))
}

func xzipped(content string) string {
	var b bytes.Buffer
	w, _ := xz.WriterConfig{DictCap: 4096}.NewWriter(&b)
	_, _ = w.Write([]byte(content))
	_ = w.Close()
	return b.String()
}

// tarred returns a tar file. Its arguments are pairs of a name and a content.
func tarred(files ...string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for file := range slices.Chunk(files, 2) {
		_ = w.WriteHeader(&tar.Header{Name: file[0], Size: int64(len(file[1]))})
		_, _ = w.Write([]byte(file[1]))
	}
	_ = w.Close()
	return b.String()
}

// A download that broke off must not give a part of the history, wherever it ends.
func TestEveryCutOfAnXZFileIsNoticed(t *testing.T) {
	var b bytes.Buffer
	w, _ := xz.WriterConfig{DictCap: 4096, BlockSize: 64}.NewWriter(&b)
	_, _ = w.Write([]byte(Header2017 + "\n" + strings.Repeat("1,a,1,2,3\n", 10)))
	_ = w.Close()
	for size := len(xzMagic); size <= b.Len(); size++ {
		r, err := NewReader("test", bytes.NewReader(b.Bytes()[:size]), 1, nil)
		for err == nil {
			_, err = r.nextGood()
		}
		if errors.Is(err, io.EOF) != (size == b.Len()) {
			t.Errorf("%d of %d bytes: %v", size, b.Len(), err)
		}
	}
}

// zipped returns a zip file with files of that content.
func zipped(content string, names ...string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range names {
		f, _ := w.Create(name)
		_, _ = f.Write([]byte(content))
	}
	_ = w.Close()
	return b.String()
}

func TestCompressedHistories(t *testing.T) {
	content := Header2017 + "\n1491077462000,AAA,9,2,11\n"
	for name, compressed := range map[string]string{
		"gzip": gzipped(content), "zstd": zstandard(content), "zip": zipped(content, "__MACOSX/._A.CSV", "a/A.CSV"),
		"bzip2": "\x42\x5a\x68\x39\x31\x41\x59\x26\x53\x59\x21\xfb\x57\x20\x00\x00\x1e\xdf\x80\x00\x10\x00\x04\x75\xa0\x20\x00\x00\x00\xae\x25\x9e\x60\x20\x00\x50\xa0\x00\x68\x19\x32\x06\x93\x29\xa7\xa9\xea\x32\x68\x34\xf1\x4f\x74\xab\x6e\xb8\xca\x9a\x0d\x54\x2b\x35\x38\xb5\x6c\x7b\x55\x2c\x0e\x67\xe0\x9d\x0c\x08\x1d\xe4\x43\x87\x28\x42\x7a\x05\x99\x0f\x72\xfc\x5d\xc9\x14\xe1\x42\x40\x87\xed\x5c\x80",
		"xz":    xzipped(content), "tar": tarred("README", "", "./._a.csv", "", "./a.csv", content),
		"tar in xz": xzipped(tarred("a.csv", content)), "tar in gzip": gzipped(tarred("a.csv", content)),
		"zstd of UTF-16": zstandard(toUTF16(content)),
	} {
		t.Run(name, func(t *testing.T) {
			got, bad, err := readRows(t, testfile.Temp(t, "history", compressed))
			if err != nil || len(bad) > 0 || len(got) != 1 || got[0].AtMs != 1491077462000 || got[0].Colour != 11 {
				t.Fatalf("got %+v, %q, %v", got, bad, err)
			}
		})
	}
	many := randomHistory(5000, 1)
	bomb := Header2017 + "\n" + strings.Repeat("1,a,1,2,3\n", 4<<20)
	for name, c := range map[string]struct{ content, want string }{
		"zstd cut short": {zstandard(many)[:20000], ErrTruncated.Error()},
		"zip cut short":  {zipped(many, "a.csv")[:20000], ErrTruncated.Error()},
		"zstd bomb":      {zstandard(bomb), ErrBomb.Error()},
		"zip bomb":       {zipped(bomb, "a.csv"), ErrBomb.Error()},
		"Excel":          {zipped(many, "[Content_Types].xml", "xl/workbook.xml"), "save it as CSV"},
		"xz cut short":   {xzipped(content)[:60], ErrTruncated.Error()},
		"tar cut short":  {tarred("a.csv", many)[:20000], ErrTruncated.Error()},
		"tar bomb":       {zstandard(tarred("a.csv", content, "filler", bomb)), ErrBomb.Error()},
		"no history":     {tarred("README", content), "holds no *.csv"},
		"packed twice":   {tarred("a.csv", content, "b.csv.gz", gzipped(many)), `compressed file "b.csv.gz"`},
		"too many":       {zipped(content, slices.Repeat([]string{"a.csv"}, membersMax+1)...), "more than 16 histories"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, _, err := readRows(t, testfile.Temp(t, "history", c.content)); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got %v, want %q", err, c.want)
			}
		})
	}
}

// A guess at the encoding would import Jiří as "Jiøí", and skipping his rows would lose his tiles.
func TestOtherEncodingsAreRefused(t *testing.T) {
	late := Header2017 + "\n" + strings.Repeat("1,Ann,9,2,11\n", 10_000)
	for name, c := range map[string]struct{ content, where string }{
		"Czech in Windows-1250":   {Header2017 + "\n1,Ann,9,2,11\n2,Ji\xf8\xed,9,2,11\n", "history.csv:3: "},
		"Turkish in Windows-1254": {late + "2,Ay\xfee,9,2,11\n", "history.csv:10002: "},
		"behind a mark of UTF-8":  {"\ufeff" + Header2017 + "\n1,Jos\xe9,9,2,11\n", "history.csv:2: "},
		"UTF-16 without a mark":   {toUTF16(late)[2:], "history.csv: "},
	} {
		_, _, err := readRows(t, testfile.Temp(t, "history.csv", c.content))
		if !errors.Is(err, textfile.ErrEncoding) || !strings.Contains(err.Error(), c.where) {
			t.Errorf("%s: got %v, want a refusal at %q", name, err, c.where)
		}
	}
}

// Names keep their letters, also if the first accent comes late in the file.
func TestNamesWithAccents(t *testing.T) {
	const plainRows = 10_000
	text := Header2017 + "\n" + strings.Repeat("1,Ann,9,2,11\n", plainRows) + "2,Jiří,9,2,11\n3,Ayşe,9,2,11"
	for name, content := range map[string]string{
		"UTF-8":                text,
		"Excel's CSV UTF-8":    "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16":               toUTF16(text),
		"UTF-16 of an old Mac": toUTF16(strings.ReplaceAll(text, "\n", "\r")),
	} {
		good, bad, err := readRows(t, testfile.Temp(t, "history.csv", content))
		if err != nil || len(bad) > 0 || len(good) != plainRows+2 {
			t.Fatalf("%s: got %d rows, %q, %v", name, len(good), bad, err)
		}
		if last := good[plainRows:]; last[0].User != "Jiří" || last[1].User != "Ayşe" {
			t.Errorf("%s: got %+v", name, last)
		}
	}
}

// The same placements in two files are one history, not two.
func TestCopiesAreImportedOnce(t *testing.T) {
	content := randomHistory(3000, 1)
	plain, gz := testfile.Temp(t, "a.csv", content), testfile.Temp(t, "a.csv.gz", gzipped(content))
	resaved := testfile.Temp(t, "b.csv", strings.ReplaceAll(content, ",", ";"))
	begin := testfile.Temp(t, "earlier.csv", content[:strings.LastIndex(content[:len(content)/2], "\n")+1])
	first, _, _ := strings.Cut(content[len(Header2017)+1:], "\n")
	other := testfile.Temp(t, "c.csv", Header2017+"\n"+first+"\n1491000000000,new,100,100,5\n") // only its first row is the same
	c := importConfig(begin, plain, gz, resaved, other, plain)
	report, err := Import(t.Context(), mem.New(), c)
	want := []Copy{{begin, plain}, {gz, plain}, {resaved, plain}, {plain, plain}}
	if err != nil || report.Placements != 3002 || !slices.Equal(report.Copies, want) {
		t.Fatalf("got %+v, %v; want 3002 placements without %v", report, err, want)
	}
	if _, err := Import(t.Context(), mem.New(), importConfig(plain, testfile.Temp(t, "a.csv.gz", gzipped(content)[:1000]))); !errors.Is(err, ErrTruncated) {
		t.Errorf("with a damaged copy: %v, want %v", err, ErrTruncated)
	}
}
