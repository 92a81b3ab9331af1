"""Compares SOAP requests with the types of VMware's Python SDK (Debian: python3-pyvmomi).

VMware's simulator accepts unknown elements, any order and unknown properties, which a vCenter need not do.
Reads one request per line, and prints one line for each difference.
"""

import sys
from xml.etree import ElementTree

from pyVmomi import VmomiSupport

NAMESPACE = "urn:vim25"
XSI_TYPE = "{http://www.w3.org/2001/XMLSchema-instance}type"


def name_of(element):
    return element.tag.rpartition("}")[2]


def item_type(declared):
    return declared.Item if issubclass(declared, list) else declared


def compare_fields(elements, declared, place):
    """Walks both lists in step, so that an element out of order is left over."""
    waiting = list(elements)
    for field in declared:
        count = 0
        while waiting and name_of(waiting[0]) == field.name:
            count += 1
            yield from compare_value(waiting.pop(0), item_type(field.type), f"{place}.{field.name}")
        if count == 0 and not field.flags & VmomiSupport.F_OPTIONAL:
            yield f"{place} lacks {field.name}"
        if count > 1 and not issubclass(field.type, list):
            yield f"{place} repeats {field.name}"
    if waiting:
        yield f"{place} has {name_of(waiting[0])}, which is unknown or out of order"


def compare_value(element, declared, place):
    if issubclass(declared, VmomiSupport.ManagedObject) and element.get("type") is None:
        yield f"{place} is no reference"
    if not issubclass(declared, VmomiSupport.DataObject):
        return
    actual = VmomiSupport.GetWsdlType(NAMESPACE, element.get(XSI_TYPE) or declared._wsdlName)
    if not issubclass(actual, declared):
        yield f"{place} cannot be a {actual._wsdlName}"
    yield from compare_fields(element, actual._GetPropertyList(), place)
    if actual._wsdlName in ("PropertySpec", "TraversalSpec"):
        owner = element.findtext(f"{{{NAMESPACE}}}type")
        for path in (child.text for child in element if name_of(child) in ("pathSet", "path")):
            if not has_property(VmomiSupport.GetWsdlType(NAMESPACE, owner), path.split(".")):
                yield f"{owner} has no property {path}"


def has_property(owner, names):
    for name in names:
        fields = owner._GetPropertyList() if hasattr(owner, "_GetPropertyList") else []
        owner = next((field.type for field in fields if field.name == name), None)
        if owner is None:
            return False
    return True


for request in sys.stdin:
    (call,) = ElementTree.fromstring(request)[0]
    method = VmomiSupport.GetWsdlMethod(NAMESPACE, name_of(call))
    for difference in compare_fields(list(call)[1:], method.info.params, name_of(call)):
        print(difference)
