package etcd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/internal/httpclient"
)

// The user chooses a member's image, so the operator limits its answers. Bytes alone are no limit: an empty list entry
// has two, and takes a hundred times as many once it is decoded.
const (
	maxAnswer = 4 << 20
	// maxEntries is for members and their URLs, alarms and errors. Of keys, the operator asks for a few at most.
	maxEntries = 1000
	// maxAuthEntries is for users, roles and permissions.
	maxAuthEntries = 50_000
)

// ErrAnswerTooLarge means that an answer was not decoded because it exceeds the limits.
var ErrAnswerTooLarge = errors.New("the answer exceeds the operator's limit")

// AnswerLimits are the options that make a connection enforce the limits. A watch on such a connection gets only the
// first event of each response.
func AnswerLimits() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxAnswer)),
		grpc.WithMaxHeaderListSize(httpclient.MaxHeaderBytes),
		grpc.WithChainUnaryInterceptor(limitCall),
		grpc.WithChainStreamInterceptor(limitStream),
	}
}

func limitCall(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	entries := maxEntries
	if strings.HasPrefix(method, "/etcdserverpb.Auth/") {
		entries = maxAuthEntries
	}
	return receiveLimited(reply, entries, func(raw any) error {
		return invoke(ctx, method, request, raw, conn, options...)
	})
}

func limitStream(ctx context.Context, description *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	stream, err := open(ctx, description, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return limitedStream{stream}, nil
}

type limitedStream struct{ grpc.ClientStream }

func (s limitedStream) RecvMsg(reply any) error {
	return receiveLimited(reply, maxEntries, s.ClientStream.RecvMsg)
}

// receiveLimited receives an answer into a message without fields, which keeps its bytes, and then decodes those.
func receiveLimited(reply any, entries int, receive func(raw any) error) error {
	message, is := reply.(proto.Message)
	if !is {
		return fmt.Errorf("%T is not a protobuf message", reply)
	}
	var raw emptypb.Empty
	err := receive(&raw)
	// A full database has the same code.
	if status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), "larger than max") {
		return fmt.Errorf("%w of %d MiB", ErrAnswerTooLarge, maxAnswer>>20)
	}
	if err != nil {
		return err
	}
	return decodeLimited(raw.ProtoReflect().GetUnknown(), message, entries)
}

func decodeLimited(wire []byte, into proto.Message, entries int) error {
	if _, is := into.(*etcdserverpb.WatchResponse); is {
		wire = cutAfterFirstEvent(wire)
	}
	if subtractEntries(entries, wire, into.ProtoReflect().Descriptor()) < 0 {
		return fmt.Errorf("%w of %d entries", ErrAnswerTooLarge, entries)
	}
	return proto.Unmarshal(wire, into)
}

// cutAfterFirstEvent shortens an encoded watch response, whose last field is its events. The deletion of a prefix can
// have any number of them, and HashWrite needs one.
func cutAfterFirstEvent(wire []byte) []byte {
	const eventsField = 11 // api/etcdserverpb/rpc.proto
	for end := 0; ; {
		number, _, length := protowire.ConsumeField(wire[end:])
		if length < 0 {
			return wire
		}
		end += length
		if number == eventsField {
			return wire[:end]
		}
	}
}

// subtractEntries returns what is left of the budget after the entries of all lists in an encoded message. It stops
// below 0, and at malformed bytes, which decoding then reports.
func subtractEntries(budget int, wire []byte, message protoreflect.MessageDescriptor) int {
	for len(wire) > 0 && budget >= 0 {
		number, kind, length := protowire.ConsumeField(wire)
		if length < 0 {
			break
		}
		field := message.Fields().ByNumber(number)
		if field != nil && field.IsList() {
			budget--
		}
		if field != nil && field.Message() != nil && kind == protowire.BytesType {
			_, _, tagLength := protowire.ConsumeTag(wire)
			content, _ := protowire.ConsumeBytes(wire[tagLength:])
			budget = subtractEntries(budget, content, field.Message())
		}
		wire = wire[length:]
	}
	return budget
}
