"""Confluent's serializers, each with a reference. Writes one record to each topic, and reads all."""
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    SchemaRegistryError,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2

bootstrap, url = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
ORDER = {"by": "python", "address": {"city": "Zürich"}}


def referring(kind, schema, name, address):
    """A schema that refers to the address, which gets a subject of its own."""
    subject = "address-" + kind.lower()
    registry.register_schema(subject, Schema(json.dumps(address), kind))
    return Schema(json.dumps(schema), kind, [SchemaReference(name, subject, 1)])


def avro_record(name, **fields):
    fields = [{"name": field, "type": kind} for field, kind in fields.items()]
    return {"type": "record", "name": name, "namespace": "shop", "fields": fields}


def json_object(**properties):
    return {"type": "object", "properties": properties, "additionalProperties": False}


def proto_file(name, imports, *messages):
    file = {"name": name, "package": "shop", "syntax": "proto3", "dependency": imports, "messageType": list(messages)}
    return descriptor_pool.Default().Add(json_format.ParseDict(file, descriptor_pb2.FileDescriptorProto()))


def proto_message(name, **fields):
    def field(number, field_name, kind):
        typed = {"type": "TYPE_MESSAGE", "typeName": kind} if kind.startswith(".") else {"type": kind}
        return {"name": field_name, "number": number, "label": "LABEL_OPTIONAL", **typed}

    return {"name": name, "field": [field(i + 1, *each) for i, each in enumerate(fields.items())]}


avro = avro_record("Order", by="string", address="shop.Address")
avro["fields"].append({"name": "count", "type": "int", "default": 1})
avro = referring("AVRO", avro, "shop.Address", avro_record("Address", city="string"))
text = {"type": "string"}
json_schema = referring("JSON", json_object(by=text, address={"$ref": "address.json"}), "address.json", json_object(city=text))
proto_file("address.proto", [], proto_message("Address", city="TYPE_STRING"))
proto_file(
    "order.proto",
    ["address.proto", timestamp_pb2.DESCRIPTOR.name],
    proto_message("Unused"),
    proto_message("Order", by="TYPE_STRING", address=".shop.Address", at=".google.protobuf.Timestamp"),
)
Order = message_factory.GetMessageClass(descriptor_pool.Default().FindMessageTypeByName("shop.Order"))

producer = Producer({"bootstrap.servers": bootstrap})


def write(topic, serializer, value):
    context = SerializationContext(topic, MessageField.VALUE, [])
    producer.produce(topic, serializer(value, context), headers=context.headers, on_delivery=delivered)
    assert producer.flush(120) == 0


def delivered(error, _):
    assert error is None, error


write("protobuf", ProtobufSerializer(Order, registry), Order(**ORDER))
write("json", JSONSerializer(json_schema, registry, conf={"schema.id.serializer": header_schema_id_serializer}), ORDER)

protobuf = ProtobufDeserializer(Order, schema_registry_client=registry)
deserializers = {
    "avro": AvroDeserializer(registry),
    "json": JSONDeserializer(None, schema_registry_client=registry),
    "protobuf": lambda value, context: json_format.MessageToDict(protobuf(value, context)),
}
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "python", "enable.auto.commit": False})
consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in deserializers])
for _ in range(9):
    record = consumer.poll(240)
    topic = record.topic()
    order = deserializers[topic](record.value(), SerializationContext(topic, MessageField.VALUE, record.headers()))
    print("read", topic, order["by"], order["address"]["city"], flush=True)
    if (topic, order["by"]) == ("avro", "java"):
        write("avro", AvroSerializer(registry, avro), {**ORDER, "count": 2})
consumer.close()

try:
    registry.register_schema("avro-value", Schema(json.dumps(avro_record("Order", price="int")), "AVRO"))
except SchemaRegistryError as refusal:
    print("refused", refusal.http_status_code, refusal.error_message)
