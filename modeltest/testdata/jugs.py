import json, sys

SIZE = {"Small": 3, "Big": 5}

def perform(jugs, action):
    if action.startswith("Fill"):
        jugs[action[4:]] = SIZE[action[4:]]
    elif action.startswith("Empty"):
        jugs[action[5:]] = 0
    else:
        source, target = action.split("To")
        gallons = min(jugs[source], SIZE[target] - jugs[target])
        jugs[source] -= gallons
        jugs[target] += gallons

for line in sys.stdin:
    request = json.loads(line)
    if request["op"] == "reset":
        jugs = {"Small": 0, "Big": 0}
    elif request["op"] == "step":
        perform(jugs, request["action"])
    print(json.dumps({"fields": jugs}), flush=True)
