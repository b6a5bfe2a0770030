package rest

import (
	"bytes"
	"cmp"
	"context"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

var ackLevels = map[any]task.AckLevel{nil: task.FullAck, "": task.FullAck, "ack": task.FullAck,
	"appendAck": task.AppendAck, "none": task.NoAck}

// An appendRequest is a request to append or appendBatch.
type appendRequest struct {
	isBatch bool
	// records holds the JSON of each record, as a part of the body. It is nil if the body has no "data".
	records  [][]byte
	level    task.AckLevel
	typeName string

	program *task.Program
	form    valuejson.Form
}

// readAppendRequest parses the body of a request, and looks up its depot and its type.
func readAppendRequest(
	ctx context.Context, c transfer.Client, module, depot string, body []byte, isBatch bool,
) (*appendRequest, error) {
	a, example := &appendRequest{isBatch: isBatch, level: task.FullAck}, `"hello"`
	if isBatch {
		example = `["hello", "world"]`
	}
	if bytes.HasPrefix(bytes.TrimLeft(body, valuejson.Space), []byte("{")) {
		if _, err := valuejson.Parse(body, a.read); err != nil {
			return nil, &badRequest{err}
		}
	}
	if a.records == nil {
		return nil, badf(`the request body must have the form {"data": %s, "ackLevel": "ack"}, but got %s`, example,
			excerpt(body))
	}
	_, err := c.DepotInfo(ctx, module, depot)
	if err != nil {
		return nil, err
	}
	if a.program, err = c.ProgramContext(ctx, module); err != nil {
		return nil, err
	}
	if a.form, err = a.program.RecordTypes.Form(cmp.Or(a.typeName, valuejson.MapType)); err != nil {
		return nil, badf(`invalid "type": %w`, err)
	}
	return a, nil
}

// read is the Form of the body's object. It ignores unknown keys, and the case of keys.
func (a *appendRequest) read(d *valuejson.Decoder) (any, error) {
	_, err := d.Next()
	for err == nil {
		var key valuejson.Token
		if key, err = d.Next(); err != nil || key.Kind == '}' {
			break
		}
		switch name := strings.ToLower(string(key.Text)); name {
		case "data":
			err = a.readData(d)
		case "acklevel", "type":
			err = a.readOption(d, name)
		default:
			_, err = d.Raw()
		}
	}
	return nil, err
}

func (a *appendRequest) readOption(d *valuejson.Decoder, name string) error {
	v, err := valuejson.Plain(d)
	if err != nil {
		return err
	}
	var ok bool
	if name == "type" {
		if a.typeName, ok = v.(string); !ok && v != nil {
			return badf(`"type" must be the name of a struct type, such as "Book", but got %s`, value.Brief(v))
		}
	} else if a.level, ok = ackLevels[v]; !ok {
		return badf(`ackLevel must be "ack", "appendAck" or "none", but got %s`, value.Brief(v))
	}
	return nil
}

func (a *appendRequest) readData(d *valuejson.Decoder) error {
	if !a.isBatch || d.Peek() != '[' {
		data, err := d.Raw()
		if a.records = [][]byte{data}; err == nil && a.isBatch {
			return badf(`"data" must be a list of records, such as ["hello", "world"], but got %s`, excerpt(data))
		}
		return err
	}
	_, err := d.Next()
	for a.records = [][]byte{}; err == nil && d.Peek() != ']'; {
		if len(a.records) == maxBatchRecords {
			return badf("the batch has more than %d records: split it into several requests", maxBatchRecords)
		}
		var record []byte
		record, err = d.Raw()
		a.records = append(a.records, record)
	}
	if err == nil {
		_, err = d.Next()
	}
	return err
}
