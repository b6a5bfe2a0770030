// Supplies what Go programs need and Wine 8 lacks. Go's runtime loads this library at startup.
#include <windows.h>

BOOLEAN NTAPI SystemFunction036(PVOID, ULONG);

// Go's runtime does not start without ProcessPrng.
__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE data, SIZE_T size) { return SystemFunction036(data, (ULONG)size); }

static LONG(NTAPI *wine_set_information)(HANDLE, PVOID, PVOID, ULONG, ULONG);

// os.RemoveAll tries a newer way of deleting first. It falls back to the older one after STATUS_NOT_SUPPORTED, but Wine
// returns STATUS_NOT_IMPLEMENTED.
static LONG NTAPI set_information(HANDLE file, PVOID io, PVOID info, ULONG size, ULONG class) {
	const LONG not_implemented = 0xC0000002, not_supported = 0xC00000BB;
	LONG status = wine_set_information(file, io, info, size, class);
	return status == not_implemented ? not_supported : status;
}

// DllMain replaces NtSetInformationFile in the export table of ntdll. The table has 32-bit offsets, so this library must
// be loaded less than 4 GB above ntdll.
BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, PVOID reserved) {
	if (reason != DLL_PROCESS_ATTACH) return TRUE;
	char *ntdll = (char *)GetModuleHandleA("ntdll.dll");
	ULONG_PTR offset = (char *)set_information - ntdll;
	if (offset > MAXDWORD) return TRUE; // another version of Wine
	wine_set_information = (void *)GetProcAddress((HMODULE)ntdll, "NtSetInformationFile");
	IMAGE_NT_HEADERS *headers = (void *)(ntdll + ((IMAGE_DOS_HEADER *)ntdll)->e_lfanew);
	IMAGE_EXPORT_DIRECTORY *exports =
		(void *)(ntdll + headers->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_EXPORT].VirtualAddress);
	DWORD *functions = (void *)(ntdll + exports->AddressOfFunctions), protection;
	for (DWORD i = 0; i < exports->NumberOfFunctions; i++) {
		if (ntdll + functions[i] != (char *)wine_set_information) continue;
		if (!VirtualProtect(&functions[i], sizeof(DWORD), PAGE_READWRITE, &protection)) return FALSE;
		functions[i] = offset;
	}
	return TRUE;
}
